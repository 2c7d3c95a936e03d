#include "gui/stage/details/coordination/znode_rows.hpp"

#include "core/base/text/parse.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"

#include <algorithm>
#include <set>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t staged_znodes_max = 24;
constexpr std::size_t staged_siblings_max = 5;  // no deleted znode is added beyond this
constexpr std::size_t sequence_digits = 10;

// Returns the number that ZooKeeper has appended to the name of a sequential znode.
std::optional<std::int64_t> sequence_in(std::string_view name) {
    if (name.size() < sequence_digits) return std::nullopt;
    return parse_digits<std::int64_t>(name.substr(name.size() - sequence_digits));
}

class ZnodeLister {
public:
    ZnodeLister(const trace::Snapshot& now, const StageModel& model)
        : now_(now), tree_(*now.zookeeper), model_(model) {}

    std::vector<ZnodeRow> list();

private:
    NodeId client_of(std::int64_t session) const;
    std::optional<ZnodeRow> row_at(const std::string& path) const;
    void add(const std::string& path, Phrase purpose = {});
    void add_children(const std::string& parent);
    void add_topic(const std::string& name, const trace::ZnodePicture& topic);

    const trace::Snapshot& now_;
    const trace::ZookeeperPicture& tree_;
    const StageModel& model_;
    std::vector<ZnodeRow> rows_;
};

NodeId ZnodeLister::client_of(std::int64_t session) const {
    const trace::SessionPicture* const known = tree_.session(session);
    return known == nullptr ? no_node : known->client;
}

std::optional<ZnodeRow> ZnodeLister::row_at(const std::string& path) const {
    ZnodeRow row{path, path};
    const trace::ZnodePicture* const znode = tree_.root->find(path);
    if (znode == nullptr) {
        const auto gone =
            std::ranges::find(*tree_.deleted, path, &trace::DeletedZnodePicture::path);
        if (gone == tree_.deleted->end()) return std::nullopt;
        const trace::SessionPicture* const session = tree_.session(gone->owner);
        const bool has_expired = session != nullptr &&
                                 session->change == trace::SessionChange::expired &&
                                 gone->time >= session->since;
        row.state = has_expired ? ZnodeRow::State::expired : ZnodeRow::State::deleted;
        row.note = has_expired ? Caption{phrase("deleted: the session has expired"), Tone::harm}
                               : Caption{phrase("deleted by its owner"), Tone::muted};
        return row;
    }
    const bool is_ephemeral = znode->owner != 0;
    const std::string text =
        is_ephemeral ? session_name(now_, znode->owner) : data_text(znode->data);
    if (!text.empty()) row.tile = CardTile{.text = {"%1", {text}}, .color = color_of_key(text)};
    if (is_ephemeral) row.note = {phrase("ephemeral"), Tone::muted};
    row.owner = client_of(znode->owner);
    if (!model_.draws(StageDetail::watches) || path.starts_with("/brokers")) return row;
    for (const std::int64_t session : watchers_of(now_, path)) {
        if (session != znode->owner) row.watchers.push_back(client_of(session));
    }
    return row;
}

void ZnodeLister::add(const std::string& path, Phrase purpose) {
    std::optional<ZnodeRow> row = row_at(path);
    if (!row) return;
    if (row->note.empty()) row->note = {std::move(purpose), Tone::muted};
    rows_.push_back(std::move(*row));
}

void ZnodeLister::add_children(const std::string& parent) {
    const trace::ZnodePicture* const znode = tree_.root->find(parent);
    if (znode == nullptr || znode->children.empty()) return;
    std::set<std::pair<std::optional<std::int64_t>, std::string>> names;
    for (const auto& [name, child] : znode->children)
        names.emplace(sequence_in(name), name);
    for (auto gone = tree_.deleted->rbegin(); gone != tree_.deleted->rend(); ++gone) {
        if (names.size() < staged_siblings_max && gone->path.starts_with(parent + "/"))
            names.emplace(sequence_in(gone->path), gone->path.substr(parent.size() + 1));
    }
    for (const auto& [number, name] : names) {
        ZnodeRow& row = rows_.emplace_back(*row_at(parent + "/" + name));
        row.depth = 1;
        row.name =
            number ? name.substr(0, name.size() - sequence_digits) + std::to_string(*number) : name;
    }
}

// One row stands for the znodes with the states of all partitions.
void ZnodeLister::add_topic(const std::string& name, const trace::ZnodePicture& topic) {
    const trace::ZnodePicture* const first = topic.find("/partitions/0/state");
    if (first == nullptr || is_internal_topic(name)) return;
    const auto& partitions = topic.find("/partitions")->children;
    const std::string path = "/brokers/topics/" + name;
    ZnodeRow& row = rows_.emplace_back(ZnodeRow{path, path});
    if (partitions.size() == 1) {
        const NodeId leader = leader_in_state(first->data);
        row.note = {
            leader == no_node ? phrase("no leader") : phrase("leader: %1", now_.node_name(leader)),
            Tone::plain,
            Icon::crown};
        return;
    }
    const auto rewritten_count = std::ranges::count_if(partitions, [](const auto& entry) {
        const trace::ZnodePicture* const state = entry.second->find("/state");
        return state != nullptr && state->version > 0;
    });
    row.tile = CardTile{.text = phrase("%1 znodes", partitions.size()), .color = Color::key_5};
    row.note = {phrase("rewritten: %1 of %2", rewritten_count, partitions.size()), Tone::muted};
}

std::vector<ZnodeRow> ZnodeLister::list() {
    const trace::ZnodePicture* const topics = tree_.root->find("/brokers/topics");
    if (topics != nullptr && model_.draws(StageDetail::tokens)) {
        add("/controller");
        add("/controller_epoch", phrase("counts the elections"));
    } else if (topics != nullptr) {
        add("/controller");
        add("/brokers/ids", phrase("the live brokers"));
        add_children("/brokers/ids");
        for (const auto& [name, topic] : topics->children)
            add_topic(name, *topic);
    } else {
        for (const auto& [name, znode] : tree_.root->children) {
            if (name == "zookeeper") continue;
            add("/" + name, phrase("znode"));
            add_children("/" + name);
        }
    }
    rows_.resize(std::min(rows_.size(), staged_znodes_max));
    return std::move(rows_);
}

}  // namespace

std::vector<ZnodeRow> staged_znodes(const trace::Snapshot& now, const StageModel& model) {
    return ZnodeLister(now, model).list();
}

}  // namespace glasslog::gui::pace
