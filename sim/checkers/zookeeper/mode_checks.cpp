#include "sim/checkers/zookeeper/mode_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace glasslog::sim {
namespace {

// The number after "key":, with or without quotes; -1 if the key is absent.
std::int64_t field_of(const std::string& json, const char* key) {
    const std::string label = fmt::format("\"{}\":", key);
    const std::size_t at = json.find(label);
    if (at == std::string::npos) return -1;
    const std::size_t begin = json.find_first_not_of("\" ", at + label.size());
    return number_in(json.substr(begin, json.find_first_of("\",}", begin) - begin));
}

constexpr std::string_view registrations_path = "/brokers/ids/";
constexpr std::string_view states_path = "/brokers/topics/";

// True if the state of a partition has a leader, and the broker in its ISR.
bool trusts_broker(const std::string& state, NodeId broker) {
    const std::size_t begin = state.find('[', state.find("\"isr\""));
    if (begin == std::string::npos || field_of(state, "leader") < 0) return false;
    const std::string isr = "," + state.substr(begin + 1, state.find(']', begin) - begin - 1) + ",";
    return isr.find(fmt::format(",{},", broker)) != std::string::npos;
}

}  // namespace

void ModeChecks::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    kind.match(
        [&](const kinds::NodeStarted&) { brokers_.erase(node); },
        [&](const kinds::SessionSeen& e) { brokers_[node].sessions.insert(e.session); },
        [&](const kinds::TokenChecked& e) {
            if (!e.is_accepted || e.what == e.write) return;
            if (registrations_.contains(node)) registrations_.at(node).is_commanded = true;
            std::int64_t& obeyed = brokers_[node].obeyed;
            if (e.token < obeyed) {
                report_(property::controller_fencing,
                        fmt::format("broker {} accepts {} of controller epoch {} after epoch {}",
                                    node,
                                    e.what,
                                    e.token,
                                    obeyed));
            } else if (obeyed > 0) {
                report_.compared(property::controller_fencing);
            }
            obeyed = std::max(obeyed, e.token);
        },
        [&](const kinds::RoleClaimed& e) {
            if (e.path != controller_path || e.state != trace::ClaimState::won) return;
            const NodeId first = winners_.try_emplace(e.token, node).first->second;
            if (first == node) return;
            report_(
                property::controller_exclusion,
                fmt::format("brokers {} and {} are controllers of epoch {}", first, node, e.token));
        });
}

void ModeChecks::see_broker_epoch(NodeId broker, BrokerEpoch epoch) {
    if (epoch.value() < 0) return;
    const zk::Zxid zxid(epoch.value());
    judge_registration(broker, zxid);
    const auto* const znode = model_.find(fmt::format("/brokers/ids/{}", broker), zxid);
    if (znode != nullptr && znode->stat.czxid == zxid &&
        brokers_[broker].sessions.contains(znode->stat.ephemeral_owner.value()))
        return report_.compared(property::broker_epochs);
    report_(property::broker_epochs,
            fmt::format("broker {} has epoch {}, but its process did not register at this zxid",
                        broker,
                        hex(zxid)));
}

void ModeChecks::see_registration(NodeId broker, zk::Zxid zxid) {
    std::erase_if(states_, [&](const auto& path) { return model_.find(path, zxid) == nullptr; });
    Registration& registration = registrations_[broker] = {zxid, {}};
    for (const std::string& path : states_) {
        if (trusts_broker(model_.find(path, zxid)->data.value_or(""), broker))
            registration.outdated.insert(path);
    }
}

void ModeChecks::see_candidates(const std::string& path, const std::string& state, bool is_new) {
    states_.insert(path);
    for (auto& [broker, registration] : registrations_) {
        if (is_new || !trusts_broker(state, broker)) registration.outdated.erase(path);
    }
}

// A broker that registers again may have lost records. So the controller must have taken it out of
// each ISR before it sends it a command, except in topics that are being deleted.
void ModeChecks::judge_registration(NodeId broker, zk::Zxid zxid) {
    const auto found = registrations_.find(broker);
    if (found == registrations_.end() || found->second.zxid != zxid) return;
    std::optional<std::string> complaint;
    for (const std::string& path : std::exchange(found->second.outdated, {})) {
        const std::size_t begin = states_path.size();
        const std::string topic = path.substr(begin, path.find('/', begin) - begin);
        if (model_.find(path, model_.newest()) != nullptr &&
            model_.find("/admin/delete_topics/" + topic, model_.newest()) == nullptr)
            complaint =
                fmt::format("broker {} has registered again, but stays in {}", broker, path);
    }
    report_(property::candidates_current, complaint);
}

// A controller that has missed a registration uses the former epoch, and the broker rejects all
// its commands (KAFKA-7235). Nothing else need show this until a partition changes.
void ModeChecks::list_chores(std::vector<Chore>& into) const {
    for (const auto& [broker, registration] : registrations_) {
        const std::string path = fmt::format("{}{}", registrations_path, broker);
        if (registration.is_commanded || model_.find(path, model_.newest()) == nullptr) continue;
        into.push_back({&property::metadata_applied,
                        fmt::format("the controller sends no command for the registration {} of {}",
                                    hex(registration.zxid),
                                    path),
                        {}});
    }
}

void ModeChecks::see_transaction(const zk::Transaction& transaction) {
    see_write(transaction, transaction.request);
    for (const zk::Request& part : transaction.request.parts)
        see_write(transaction, part);
}

void ModeChecks::see_write(const zk::Transaction& transaction, const zk::Request& write) {
    if (!write.data) return;
    const auto* const now = model_.find(write.path, transaction.zxid);
    if (now == nullptr || now->stat.mzxid != transaction.zxid) return;  // it has failed
    const auto* const old = model_.find(write.path, zk::Zxid(transaction.zxid.value() - 1));
    const std::string before = old == nullptr ? "" : old->data.value_or("");
    const NodeId writer = history_.client_of(transaction.session.value());
    if (write.path.starts_with("/brokers/") || write.path.starts_with("/config/"))
        writers_.insert(writer);
    if (write.path == "/controller_epoch" && old != nullptr) controller_ = writer;
    if (write.path.starts_with(registrations_path) && old == nullptr) {
        const std::int64_t id = number_in(write.path.substr(registrations_path.size()));
        see_registration(NodeId(static_cast<std::int32_t>(id)), transaction.zxid);
    }
    if (write.path.starts_with(states_path) && write.path.ends_with("/state")) {
        see_state(write, writer, before);
        see_candidates(write.path, *write.data, old == nullptr);
    }
    const std::int64_t start = field_of(*write.data, "block_start");
    const std::int64_t end = field_of(before, "block_end");
    if (write.path != "/latest_producer_id_block" || end < 0) return;
    if (start > end) return report_.compared(property::producer_ids_disjoint);
    report_(property::producer_ids_disjoint,
            fmt::format("a block begins at {}, but the previous one ends at {}", start, end));
}

void ModeChecks::see_state(const zk::Request& write, NodeId writer, const std::string& before) {
    const auto demand = [this](const Property& property, bool holds, const std::string& otherwise) {
        report_(property, holds ? std::nullopt : std::optional(otherwise));
    };
    demand(property::controller_exclusion,
           writer == controller_,
           fmt::format("broker {} writes {} after broker {} has become the controller",
                       writer,
                       write.path,
                       controller_));
    if (before.empty()) return;
    demand(property::partition_epoch_cas,
           write.version != zookeeper::any_version,
           fmt::format("broker {} writes {} at any version", writer, write.path));
    const std::string& after = *write.data;
    const std::int64_t step = field_of(after, "leader") == field_of(before, "leader") ? 0 : 1;
    demand(property::leader_epoch_monotonic,
           field_of(after, "leader_epoch") >= field_of(before, "leader_epoch") + step,
           fmt::format("{} changes from {} to {}", write.path, before, after));
}

}  // namespace glasslog::sim
