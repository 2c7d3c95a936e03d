// The tab with the brokers, and the settings of the selected one.

#include "gui/window/browser/pages/pages.hpp"
#include "gui/window/browser/settings_panel.hpp"

#include <QSplitter>

namespace glasslog::gui::browser {
namespace {

struct BrokersReading {
    QString summary;
    Rows brokers;
    Settings settings;
};

struct BrokerLoad {
    std::size_t leader_count = 0;
    std::size_t replica_count = 0;
};

// The view of the cluster lacks the racks.
Result<std::map<NodeId, QString>> read_racks(Link& link) {
    using Racks = std::map<NodeId, QString>;
    protocol::MetadataRequest request;
    request.topics.emplace();
    const auto read = [](const protocol::MetadataResponse& response) -> Result<Racks> {
        Racks racks;
        for (const auto& broker : response.brokers) {
            if (broker.rack) racks[broker.node_id] = line_of(*broker.rack);
        }
        return racks;
    };
    client::Retries retries(link.cluster());
    return link.wait<Racks>([&](auto done) {
        retries.ask<protocol::MetadataResponse, Racks>(request, read, std::move(done));
    });
}

Result<BrokersReading> read_brokers(Link& link, NodeId selected) {
    TRY(link.refresh());
    const auto racks = TRY(read_racks(link));
    const client::ClusterView& view = link.view();
    std::map<NodeId, BrokerLoad> loads;  // also of brokers that are down
    for (const auto& [node, endpoint] : view.brokers())
        loads[node] = {};
    std::size_t partition_count = 0;
    std::size_t short_count = 0;
    for (const auto& [name, topic] : view.topics()) {
        for (const auto& [index, partition] : topic.partitions) {
            ++partition_count;
            short_count += partition.isr.size() < partition.replicas.size() ? 1U : 0U;
            if (partition.leader != no_node) ++loads[partition.leader].leader_count;
            for (const NodeId node : partition.replicas)
                ++loads[node].replica_count;
        }
    }
    BrokersReading out;
    out.summary = QObject::tr("Cluster %1 · topics: %2 · partitions: %3 · under-replicated: %4")
                      .arg(line_of(view.cluster_id()),
                           QString::number(view.topics().size()),
                           QString::number(partition_count),
                           QString::number(short_count));
    for (const auto& [node, load] : loads) {
        const runtime::Endpoint* const endpoint = view.find_broker(node);
        out.brokers.push_back(
            {QString::number(node.value()),
             {number(node.value()),
              endpoint == nullptr ? QObject::tr("✕ not available") : line_of(endpoint->text()),
              racks.contains(node) ? racks.at(node) : QVariant(),
              number(load.leader_count),
              number(load.replica_count)}});
    }
    if (view.find_broker(selected) == nullptr) return out;
    out.settings = read_settings(link,
                                 {.name = std::to_string(selected.value()),
                                  .type = protocol::ConfigResourceType::broker,
                                  .broker = selected});
    return out;
}

class BrokersPage final : public Page {
public:
    explicit BrokersPage(const ClusterAccess& access) : Page(access) {
        auto* const halves = new QSplitter(Qt::Vertical);
        body().addWidget(summary_);
        body().addWidget(halves, 1);
        halves->addWidget(brokers_);
        halves->addWidget(settings_);
        halves->setChildrenCollapsible(false);
        halves->setSizes({500, 1000});
        brokers_->on_select = [this] {
            settings_->set_settings({});
            refresh();
        };
    }

protected:
    Job reading() override {
        return [this, key = brokers_->selected()](Link& link) -> Reply {
            auto found = read_brokers(link, key.isEmpty() ? no_node : NodeId(key.toInt()));
            if (!found) return failed_reading(found.error());
            return [this, key, all = std::move(*found)] {
                summary_->setText(all.summary);
                brokers_->set_rows(all.brokers);
                show_problem(all.settings.error);
                if (brokers_->selected() == key && !all.settings.error)
                    settings_->set_settings(all.settings);
            };
        };
    }

private:
    QLabel* summary_ = make_sentence({});
    Table* brokers_ = new Table(QObject::tr("Brokers"),
                                {QObject::tr("Broker"),
                                 QObject::tr("Address"),
                                 QObject::tr("Rack"),
                                 QObject::tr("Partitions led"),
                                 QObject::tr("Replicas")});
    SettingsPanel* settings_ = new SettingsPanel(*this);
};

}  // namespace

Page* make_brokers_page(const ClusterAccess& access) {
    return new BrokersPage(access);
}

}  // namespace glasslog::gui::browser
