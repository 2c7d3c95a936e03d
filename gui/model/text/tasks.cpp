#include "gui/model/text/tasks.hpp"

#include "gui/model/objects.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/zookeeper/ensemble.hpp"

#include <algorithm>
#include <cctype>

namespace glasslog::gui {
namespace {

// Returns the English narration in lower case, with a space before each word.
std::string narration_of(const Run& run) {
    std::string text;
    for (const Stop& stop : run.stops())
        text += " " + stop.text.en + (stop.question ? " " + stop.question->text.en : "");
    for (char& letter : text) {
        const auto byte = static_cast<unsigned char>(letter);
        letter = std::isalnum(byte) != 0 ? static_cast<char>(std::tolower(byte)) : ' ';
    }
    return text;
}

class TaskList {
public:
    TaskList(const Run& run, const trace::Snapshot& now, Translator tr)
        : now_(now), tr_(tr), narration_(narration_of(run)) {}

    void add_quorum();
    void add_znode(const std::string& path);
    void add_log(const trace::PartitionName& name, const Replicas& replicas);
    void add_group(const std::string& name, const trace::GroupPicture& group);
    void add_clients();

    std::vector<ReadingTask> take() { return std::move(tasks_); }

private:
    // Adds the task only if the lesson uses a word that begins with `term`.
    void add(const std::string& term, ReadingTask task) {
        if (narration_.empty() || narration_.find(" " + term) != narration_.npos)
            tasks_.push_back(std::move(task));
    }

    const trace::Snapshot& now_;
    Translator tr_;
    std::string narration_;
    std::vector<ReadingTask> tasks_;
};

void TaskList::add_quorum() {
    const trace::NodePicture* leader = nullptr;
    for (const auto& [id, node] : *now_.nodes) {
        const bool is_newer = leader == nullptr || leader->quorum.epoch < node->quorum.epoch;
        if (node->quorum.role == trace::QuorumRole::leader && is_newer) leader = &*node;
    }
    if (leader == nullptr) return;
    const std::string id = node_id(leader->id);
    const std::string epoch = fmt::format("{}", leader->quorum.epoch);
    const std::string head = tr_("Epoch %1 · ", epoch) + tr_("leader %1", leader->name);
    add("controller", {tr_("active controller"), leader->name, id, head});
    add("epoch", {tr_("epoch of the quorum"), epoch, id, head});
}

void TaskList::add_znode(const std::string& path) {
    const trace::ZnodePicture* const znode = now_.zookeeper->root->find(path);
    if (znode == nullptr || znode->owner == 0) return;
    const std::string owner = session_name(now_, znode->owner);
    add("znode", {"znode " + path + ", " + tr_("owner"), owner, "znode:" + path, tr_("owner")});
}

void TaskList::add_log(const trace::PartitionName& name, const Replicas& replicas) {
    const trace::ReplicaPicture* const log = trace::leader_of(replicas);
    if (log == nullptr) return;
    const auto ask = [&](const char* term, const std::string& what, auto value, std::string text) {
        add(term,
            {tr_("partition %1", name.text()) + ", " + what,
             fmt::format("{}", value),
             log_id(name),
             std::move(text)});
    };
    const Offset watermark = log->high_watermark;
    const Offset stable = log->last_stable();
    ask("high watermark", tr_("high watermark"), watermark, tr_("HW %1", watermark));
    ask("last stable offset", tr_("last stable offset"), stable, tr_("LSO %1", stable));
    if (replicas.size() > 1) {
        const std::string leader = now_.node_name(log->node);
        const std::string isr = names_of(now_, in_sync_replicas(replicas));
        ask("leader", tr_("leader"), leader, tr_("leader %1", leader));
        ask("in sync", tr_("in-sync replicas (ISR)"), isr, tr_(" · in sync: %1", isr));
    }
    ask("oldest offset", tr_("oldest offset"), log->log_start, tr_("log start %1", log->log_start));
    if (log->log_end > log->log_start)
        ask("offset", tr_("offset of the next record"), log->log_end, tr_("end %1", log->log_end));
}

void TaskList::add_group(const std::string& name, const trace::GroupPicture& group) {
    const std::string title = tr_("group %1", name) + ", ";
    for (const auto& [text, offset] : group.committed) {
        const auto partition = partition_in("log:" + text);
        if (!partition) continue;
        const std::int64_t lag = lag_at(offset, replicas_of(now_, *partition));
        const std::string line = tr_("%1: committed offset %2 · lag %3", name, offset, lag);
        const std::string id = log_id(*partition);
        add("commit",
            {title + tr_("committed offset in %1", text), fmt::format("{}", offset), id, line});
        add("lag ", {title + tr_("lag in %1", text), std::to_string(lag), id, line});
    }
    const std::string count = std::to_string(group.processing.count);
    add("process",
        {title + tr_("processed records"), count, "group:" + name, tr_("processed: %1", count)});
}

void TaskList::add_clients() {
    std::map<NodeId, std::pair<std::int64_t, std::int64_t>> counts;
    for (const auto& [key, client] : *now_.clients) {
        counts[key.node].first += client->produced;
        counts[key.node].second += client->consumed;
    }
    for (const auto& [node, count] : counts) {
        const std::string name = now_.node_name(node);
        const std::string sent = std::to_string(count.first);
        const std::string read = std::to_string(count.second);
        const std::string id = node_id(node);
        tasks_.push_back(
            {tr_("records that %1 has sent", name), sent, id, tr_("%1 sent", sent), true});
        tasks_.push_back(
            {tr_("records that %1 has read", name), read, id, tr_("%1 read", read), true});
    }
}

}  // namespace

std::vector<ReadingTask> reading_tasks(const Run& run,
                                       const trace::Snapshot& now,
                                       const std::vector<std::string>& highlights,
                                       Translator tr) {
    TaskList list(run, now, tr);
    if (run.head().focus == trace::quorum_focus) list.add_quorum();
    for (const std::string& id : highlights) {
        if (kind_in(id) == "znode") list.add_znode(std::string(name_in(id)));
    }
    for (const auto& [name, group] : *now.groups)
        list.add_group(name, *group);
    for (const auto& [name, replicas] : now.replicas_by_partition()) {
        if (!name.topic.starts_with("__")) list.add_log(name, replicas);
    }
    list.add_clients();
    std::vector<ReadingTask> tasks = list.take();
    std::ranges::stable_partition(tasks, [&](const ReadingTask& task) {
        return std::ranges::any_of(highlights, [&](const std::string& id) {
            return id == task.id || (partition_in(id) && partition_in(id) == partition_in(task.id));
        });
    });
    return tasks;
}

}  // namespace glasslog::gui
