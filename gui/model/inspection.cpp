#include "gui/model/inspection.hpp"

#include "core/base/text/parse.hpp"
#include "core/timeline/query/event_index.hpp"
#include "core/zookeeper/wire/types.hpp"
#include "gui/model/objects.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/security_texts.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/transactions.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"

#include <algorithm>
#include <ranges>

namespace glasslog::gui {
namespace {

constexpr std::size_t facts_max = 40;
constexpr std::size_t searched_events_max = 50'000;  // backwards, for the last change

std::optional<std::int64_t> session_in(std::string_view id) {
    return kind_in(id) == "session" ? parse_number<std::int64_t>(name_in(id)) : std::nullopt;
}

// Collects the facts about one object.
class Inspector {
public:
    Inspector(const Run& run, const trace::Snapshot& now, Translator tr)
        : run_(run), now_(now), tr_(tr) {}

    Inspection describe(const std::string& id) {
        if (const auto node = node_in(id)) describe_node(*node);
        if (const auto link = link_in(id)) describe_link(link->first, link->second);
        if (const auto partition = partition_in(id)) describe_log(*partition);
        if (const auto event = event_in(id)) describe_event(*event);
        if (kind_in(id) == "group") describe_group(std::string(name_in(id)));
        if (kind_in(id) == "transaction") describe_transaction(std::string(name_in(id)));
        if (kind_in(id) == "znode") describe_znode(std::string(name_in(id)));
        if (const auto session = session_in(id)) describe_session(*session);
        if (kind_in(id) == "lso") out_.event = last_change(id, "last_stable_offset_moved");
        return std::move(out_);
    }

private:
    void add(std::string name, const auto& value, trace::EventId event = trace::no_event) {
        if (out_.facts.size() < facts_max)
            out_.facts.push_back({std::move(name), fmt::format("{}", value), event});
    }

    // The last event so far that has this kind, and changes the object.
    trace::EventId last_change(const std::string& id, std::string_view kind) const;

    void describe_node(NodeId id);
    void describe_link(NodeId one, NodeId other);
    void describe_log(const trace::PartitionName& name);
    void describe_group(const std::string& name);
    void describe_transaction(const std::string& name);
    void describe_znode(const std::string& path);
    void describe_session(std::int64_t id);
    void describe_zookeeper_of(NodeId id);
    void describe_records(const trace::ReplicaPicture& log);
    void describe_event(trace::EventId id);
    void describe_batch(NodeId node, const trace::kinds::BatchAppended& batch);

    const Run& run_;
    const trace::Snapshot& now_;
    Translator tr_;
    Inspection out_;
};

trace::EventId Inspector::last_change(const std::string& id, std::string_view kind) const {
    const auto number = trace::kind_number(kind);
    const auto end = std::min(std::size_t(now_.event_count), run_.events().size());
    for (std::size_t i = end; i > end - std::min(end, searched_events_max); --i) {
        const trace::Event& event = run_.events()[i - 1];
        if (event.kind.value() == number && changes(event, id)) return event.id;
    }
    return trace::no_event;
}

void Inspector::describe_node(NodeId id) {
    const auto found = now_.nodes->find(id);
    out_.title = run_.all().node_name(id);
    if (found == now_.nodes->end()) return add(tr_("state"), tr_("not started"));
    const trace::NodePicture& node = *found->second;
    const std::string state = state_text(node.state, tr_);
    out_.title =
        (node.role == trace::NodeRole::zookeeper ? tr_("ZooKeeper server") : tr_(node.role)) + " " +
        node.name;
    out_.event = node.since_event;
    add(tr_("state"), state.empty() ? tr_("running") : state, node.since_event);
    if (node.is_fenced) add(tr_("controller"), tr_("fenced"));
    if (node.starts > 1) add(tr_("restarts"), node.starts - 1);
    if (!node.disk_state.empty()) add(tr_("disk"), tr_(node.disk_state));
    if (node.is_voter) {
        const trace::QuorumPicture& quorum = node.quorum;
        add(tr_("quorum"), tr_("%1 · epoch %2", tr_(quorum.role), quorum.epoch), quorum.event);
        if (state.empty()) out_.event = quorum.event;
    }
    if (has_expired_certificate(node)) add(tr_("certificate"), tr_("has expired"));
    for (const auto& [sign, note] : node.security) {
        const auto at = run_.timeline().find(note.event);
        if (!at) continue;
        const trace::Event& event = run_.events()[*at];
        const bool is_of_peer = event.node != id && sign != trace::SecuritySign::record &&
                                sign != trace::SecuritySign::ciphertext;
        add(security_title(sign, tr_),
            is_of_peer ? now_.node_name(event.node) + " " + sentence(event, now_, tr_) : note.text,
            note.event);
    }
    describe_zookeeper_of(id);
    for (const auto& [name, transaction] : *now_.transactions) {
        if (transaction->coordinator == id)
            add(tr_("transaction coordinator"), name, transaction->event);
    }
    for (const auto& [key, log] : *now_.replicas) {
        if (key.node != id || is_internal_topic(key.name.topic)) continue;
        const std::string role = log->leader == id ? tr_("leader") : tr_("follower");
        std::string text = role + " · " + tr_("end %1", log->log_end);
        if (!log->directory.empty()) text += " · " + log->directory;
        if (log->is_offline) text = tr_("✕ %1 has failed", log->directory);
        add(key.name.text(), text, log->is_offline ? log->directory_event : log->log_end_event);
    }
    for (const auto& [key, client] : *now_.clients) {
        if (key.node != id) continue;
        const bool is_producer = client->produced > 0;
        const trace::EventId event = is_producer ? client->acked_event : client->consumed_event;
        add(key.name.text(),
            is_producer ? tr_("%1 sent, %2 acked, %3 failed",
                              client->produced,
                              client->acked - client->unasked,
                              client->failed)
                        : tr_("%1 read, next offset %2", client->consumed, client->consumed_upto),
            event);
        if (client->table) add(tr_("table"), table_text(*client->table, tr_));
        if (state.empty()) out_.event = event;
    }
}

// What a node has, as a server or as a client of ZooKeeper.
void Inspector::describe_zookeeper_of(NodeId id) {
    const trace::ZookeeperPicture& picture = *now_.zookeeper;
    if (const auto applied = picture.applied.find(id); applied != picture.applied.end())
        add(tr_("last zxid"), hex(zookeeper::Zxid(applied->second.zxid)));
    if (is_zookeeper_server(now_, id)) {
        add(tr_("ensemble"), ensemble_text(now_, tr_));
        add(tr_("watches"), std::ranges::count_if(*picture.watches, [id](const auto& entry) {
                return entry.first.server == id;
            }));
    }
    if (const auto role = role_of(now_, id, tr_)) add(tr_("role"), role->text, role->event);
    const auto own = picture.session_of->find(id);
    const auto* const session =
        own == picture.session_of->end() ? nullptr : picture.session(own->second);
    if (session == nullptr) return;
    add(tr_("session"), session_state_text(*session, tr_), session->event);
}

void Inspector::describe_session(std::int64_t id) {
    const trace::SessionPicture* const session = now_.zookeeper->session(id);
    if (session == nullptr) return;
    out_.title = tr_("session of %1", session_name(now_, id));
    out_.event = session->event;
    add("id", hex(zookeeper::SessionId(id)));
    add(tr_("state"), session_state_text(*session, tr_), session->event);
    if (session->server >= 0) add(tr_("server"), server_name(now_, session->server));
    if (session->timeout > Duration()) add(tr_("timeout"), seconds_text(session->timeout, tr_));
    if (const auto left = time_left(*session, now_.time); left && !lacks_leader(now_))
        add(tr_("time left"), seconds_text(*left, tr_));
    if (const auto role = role_of(now_, session->client, tr_))
        add(tr_("role"), role->text, role->event);
    for (const auto& [watch, event] : *now_.zookeeper->watches) {
        if (watch.session == id) add(tr_("watch"), watch.path + " (" + watch.type + ")", event);
    }
}

void Inspector::describe_znode(const std::string& path) {
    out_.title = "znode " + path;
    if (const std::string purpose = purpose_of(path, tr_); !purpose.empty()) add("Kafka", purpose);
    if (const trace::ZnodePicture* const znode = now_.zookeeper->root->find(path)) {
        out_.event = znode->event;
        add(tr_("data"), data_text(znode->data), znode->event);
        add(tr_("version"), znode->version);
        add(tr_("owner"),
            znode->owner == 0 ? tr_("none: it is persistent")
                              : tr_("session of %1", session_name(now_, znode->owner)));
        add(tr_("children"), znode->children.size());
    } else {
        const auto& all = *now_.zookeeper->deleted;
        const auto deleted = std::ranges::find(all, path, &trace::DeletedZnodePicture::path);
        if (deleted != all.end()) out_.event = deleted->event;
        add(tr_("state"), tr_("does not exist"), out_.event);
    }
    for (const std::int64_t session : watchers_of(now_, path))
        add(tr_("watched by"), session_name(now_, session));
}

void Inspector::describe_link(NodeId one, NodeId other) {
    const auto is_between = [&](NodeId from, NodeId to) {
        return std::minmax(from, to) == std::minmax(one, other);
    };
    out_.title = tr_("link between %1 and %2", now_.node_name(one), now_.node_name(other));
    for (const trace::LinkPicture& link : *now_.links) {
        if (!is_between(link.from, link.to)) continue;
        add(now_.node_name(link.from) + " → " + now_.node_name(link.to),
            tr_(link.state),
            link.event);
        out_.event = link.event;
    }
    for (const auto& [ends, attacker] : attackers_of(now_)) {
        if (is_between(ends.first, ends.second)) add(tr_("attacker"), tr_(attacker));
    }
    add(tr_("connections"), std::ranges::count_if(*now_.connections, [&](const auto& entry) {
            return is_between(entry.second.from, entry.second.to);
        }));
}

void Inspector::describe_log(const trace::PartitionName& name) {
    const Replicas replicas = replicas_of(now_, name);
    const trace::ReplicaPicture* const leader = trace::leader_of(replicas);
    out_.title = tr_("partition %1", name.text());
    out_.event = last_change(log_id(name), "leader_changed");
    add(tr_("leader"), leader == nullptr ? tr_("none") : now_.node_name(leader->node), out_.event);
    if (replicas.size() > 1) {
        add(tr_("in-sync replicas (ISR)"),
            names_of(now_, in_sync_replicas(replicas)),
            last_change(log_id(name), "isr_changed"));
    }
    if (leader != nullptr) {
        out_.event = leader->high_watermark_event;
        add(tr_("high watermark"), leader->high_watermark, leader->high_watermark_event);
        add(tr_("leader epoch"), leader->leader_epoch);
        add(tr_("log start"), leader->log_start);
        describe_records(*leader);
    }
    for (const trace::ReplicaPicture* log : replicas) {
        add(now_.node_name(log->node),
            tr_("end %1", log->log_end) + " · " + tr_("synced to %1", log->synced),
            log->log_end_event);
    }
}

void Inspector::describe_records(const trace::ReplicaPicture& log) {
    if (!log.transactional.empty())
        add(tr_("last stable offset"), log.last_stable(), log.held_event);
    std::vector<std::string> gaps;
    for (const trace::GapPicture& gap : log.gaps | std::views::take(8)) {
        gaps.push_back(gap.base == gap.last ? fmt::format("{}", gap.base)
                                            : fmt::format("{}–{}", gap.base, gap.last));
    }
    if (gaps.size() < log.gaps.size()) gaps.emplace_back("…");
    if (gaps.empty()) return;
    add(tr_("removed by compaction"),
        join(gaps, ", "),
        last_change(log_id(log.name), "segments_compacted"));
}

void Inspector::describe_transaction(const std::string& name) {
    const auto found = now_.transactions->find(name);
    if (found == now_.transactions->end()) return;
    const trace::TransactionPicture& transaction = *found->second;
    out_.title = "transactional.id " + name;
    out_.event = transaction.event;
    add(tr_("state"),
        transaction_state_text(transaction.state, tr_) + " (" + transaction.state.text() + ")",
        transaction.event);
    add(tr_("coordinator"), now_.node_name(transaction.coordinator));
    add(tr_("producer id"), transaction.producer_id);
    add(tr_("producer epoch"), transaction.producer_epoch);
    if (!transaction.partitions.empty())
        add(tr_("Partitions"), marked_partitions_text(transaction));
    if (const auto& rejection = transaction.rejection)
        add(tr_("last rejected request"), rejection_text(*rejection, tr_), rejection->event);
}

void Inspector::describe_group(const std::string& name) {
    const auto found = now_.groups->find(name);
    if (found == now_.groups->end()) return;
    const trace::GroupPicture& group = *found->second;
    out_.title = tr_("group %1", name);
    out_.event = last_change("group:" + name, "group_changed");
    add(tr_("state"), group.state, out_.event);
    add(tr_("coordinator"), now_.node_name(group.coordinator));
    add(tr_("lag"), lag_of(now_, group));
    for (const auto& [id, member] : group.members)
        add(member.client, member.partitions.empty() ? tr_("idle") : join(member.partitions, ", "));
    for (const auto& [partition, offset] : group.committed)
        add(partition, tr_("committed offset %1", offset));
}

void Inspector::describe_event(trace::EventId id) {
    const auto position = run_.timeline().find(id);
    if (!position) return;
    const trace::Event& event = run_.events()[*position];
    out_.title = event_line(event, run_.all(), tr_);
    out_.event = id;
    if (const auto batch = trace::decode<trace::kinds::BatchAppended>(event))
        describe_batch(event.node, *batch);
    add(trace::kind_name(event.kind.value()), fmt::format("#{}", id.value()));
    for (const trace::Field& field : trace::fields_of(event.kind.value(), event.payload))
        add(field.name, field.value);
}

// What has become of it by now.
void Inspector::describe_batch(NodeId node, const trace::kinds::BatchAppended& batch) {
    const auto found = now_.replicas->find({{batch.topic, batch.partition}, node});
    if (found == now_.replicas->end()) return;
    const trace::ReplicaPicture& log = *found->second;
    if (const trace::TransactionalPicture* const part = log.transactional_at(batch.base)) {
        add(part->is_marker() ? tr_("marker of a transaction") : tr_("transaction"),
            outcome_word(log.outcome_of(*part), tr_));
    }
    for (Offset at = batch.base; at <= std::min(batch.last, batch.base + 7); ++at) {
        if (log.is_removed(at, at)) {
            add(tr_("offset %1", at), tr_("removed by compaction"));
        } else if (const trace::RecordPicture* const record = record_at(now_, log.name, at)) {
            add(tr_("offset %1", at), record_text(*record, tr_));
        }
    }
}

}  // namespace

std::string Inspection::summary() const {
    std::vector<std::string> parts;
    for (const Fact& fact : facts)
        parts.push_back(fact.name + ": " + fact.value);
    return join(parts, "; ");
}

Inspection inspect(const Run& run,
                   const trace::Snapshot& now,
                   const std::string& id,
                   Translator tr) {
    return Inspector(run, now, tr).describe(id);
}

bool changes(const trace::Event& event, const std::string& id) {
    if (is_traffic(event) || event.kind.value() == trace::kinds::LogLine::kind.number) return false;
    if (const auto node = node_in(id)) return event.node == *node;
    if (const auto partition = partition_in(id)) return trace::partition_of(event) == partition;
    if (kind_in(id) == "link") {
        const auto link = trace::decode<trace::kinds::LinkChanged>(event);
        return link && link_id(link->from, link->to) == id;
    }
    const char* const field = kind_in(id) == "group"         ? "group"
                              : kind_in(id) == "transaction" ? "transactional_id"
                              : kind_in(id) == "znode"       ? "path"
                                                             : nullptr;
    if (field == nullptr && !session_in(id)) return true;
    trace::AnyKind kind = trace::decode(event);
    if (field == nullptr) {
        const auto* const session = kind.field<std::int64_t>("session");
        return session != nullptr && *session == session_in(id);
    }
    const auto* const name = kind.field<std::string>(field);
    return name != nullptr && *name == name_in(id);
}

}  // namespace glasslog::gui
