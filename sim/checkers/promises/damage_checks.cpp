#include "sim/checkers/promises/damage_checks.hpp"

#include "core/storage/names.hpp"
#include "sim/properties/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {

// `fault` completes a sentence about the file, and is null if the property holds.
void DamageChecks::note(const Property& property,
                        NodeId node,
                        const std::string& path,
                        const char* fault) {
    if (fault == nullptr) return report_.compared(property);
    const auto partition = partition_in_path(path);
    report_(property,
            Evidence{.text = fmt::format("{} on {} {}", path, world_.name_of(node), fault),
                     .affected = {.partition = partition ? partition->text() : ""}});
}

void DamageChecks::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    kind.match([&](const kinds::DiskState&) { see_wounds(node); },
               [&](const kinds::NodeStarted&) { see_wounds(node); },
               [&](const kinds::LogOpened&) { report_.compared(property::no_false_damage); },
               [&](const kinds::DamageFound& e) { see_found(node, e); },
               [&](const kinds::BytesSetAside& e) { note_report(node, e.path); },
               [&](const kinds::DamageRepaired& e) { note_report(node, e.path); },
               [&](const kinds::LeaderChanged& e) { see_leader(node, e); });
}

// The replica need not be open.
PromiseModel::Found DamageChecks::replica_of(NodeId node, const Wound& wound) const {
    const auto name = partition_in_path(wound.path);
    const auto partition = name ? model_.partitions().find(*name) : model_.partitions().end();
    if (partition == model_.partitions().end() || !partition->second.replicas.contains(node))
        return {};
    return {&partition->second, &partition->second.replicas.at(node)};
}

void DamageChecks::see_wounds(NodeId node) {
    for (const Wound& wound : world_.disk(node).wounds()) {
        const auto [entry, is_new] = cases_[node].try_emplace(wound.fault);
        const auto found = replica_of(node, wound);
        if (is_new && found && found.partition->state.replicas.size() == 1 &&
            holds_records(world_.disk(node), wound.path))
            entry->second.owed_end = found.replica->synced;
    }
}

// A server may name another file than the damaged one, if the two only contradict each other.
// Returns true if a wound explains the report.
bool DamageChecks::note_report(NodeId node, const std::string& path) {
    bool is_explained = false;
    for (const Wound& wound : world_.disk(node).wounds()) {
        const auto log = partition_in_path(wound.path);
        if (!log || log == partition_in_path(path))
            is_explained = cases_[node][wound.fault].is_noticed = true;
    }
    return is_explained;
}

// What cannot be read counts as damaged.
void DamageChecks::see_found(NodeId node, const trace::kinds::DamageFound& found) {
    for (const Wound& wound : world_.disk(node).wounds()) {
        if (wound.path == found.path) cases_[node][wound.fault].is_named = true;
    }
    const bool is_explained = note_report(node, found.path) || cluster_.has_disk_error(node);
    const std::string fault =
        "is reported as damaged, but no fault has changed it: " + found.reason;
    note(property::no_false_damage, node, found.path, is_explained ? nullptr : fault.c_str());
}

void DamageChecks::see_leader(NodeId node, const trace::kinds::LeaderChanged& change) {
    const auto [partition, replica] = model_.find(node, change.topic, change.partition);
    if (replica == nullptr || !replica->leads() || cases_.empty()) return;
    // If no other replica could lead, the model has just given up the records that this one lacks.
    const auto is_new = [this](const Loss& loss) {
        return loss.at == world_.now() && loss.from < loss.to;
    };
    const bool lacks = (replica->damage == LossReason::bit_rot &&
                        std::ranges::any_of(partition->losses(), is_new)) ||
                       (replica->is_damaged() && replica->log.end < partition->committed.end() &&
                        replica->log.leader_epoch >= partition->leader_epoch);
    note(property::damaged_replica_waits,
         node,
         partition->text,
         lacks ? "leads without the records that damage has taken" : nullptr);
}

// Damage that nobody has read may stay, and so may the absence of a file that follows from the log.
// A file that was replaced must have left the log whole.
// A snapshot can stand for the metadata log, so the properties of the quorum judge that one.
bool DamageChecks::is_repair_due(NodeId node, const Wound& wound) const {
    if (!world_.is_running(node) || cluster_.has_disk_error(node)) return false;
    const DiskImage& disk = world_.disk(node);
    const FileKind* const kind = kind_of_file(disk, wound.path);
    const bool is_needed =
        kind == nullptr || (kind->use != FileUse::evidence &&
                            (kind->use != FileUse::derived || wound.sort != Wound::Sort::missing));
    if (disk.is_open(wound)) return is_needed && cases_.at(node).at(wound.fault).is_named;
    const auto found = replica_of(node, wound);
    return found && found.partition->name.topic != metadata_topic && found.replica->is_damaged() &&
           found.replica->log.is_open &&
           !has_open_wound(disk, [](const std::string&) { return true; });
}

bool DamageChecks::are_repairs_done() const {
    return std::ranges::all_of(cases_, [this](const auto& entry) {
        return std::ranges::none_of(world_.disk(entry.first).wounds(), [&](const Wound& wound) {
            return is_repair_due(entry.first, wound);
        });
    });
}

// The files are read without their damage, so only what the server has removed is missing.
void DamageChecks::check_last_copy(NodeId node, const Wound& wound) {
    const Offset owed = cases_.at(node).at(wound.fault).owed_end;
    const auto found = replica_of(node, wound);
    if (owed == Offset(0) || !found) return;
    const WithoutWounds sound(world_.disk(node));
    const std::string folder = found.partition->folder_on(world_.disk(node));
    const auto batches = batches_in(world_.disk(node), folder, owed);
    const bool is_kept =
        owed <= found.replica->log_start || (!batches.empty() && batches.back().last + 1 >= owed);
    note(property::last_copy_kept, node, folder, is_kept ? nullptr : "has lost synced batches");
}

void DamageChecks::conclude() {
    for (const auto& [node, cases] : cases_) {
        for (const Wound& wound : world_.disk(node).wounds()) {
            const bool is_noticed = cases.at(wound.fault).is_noticed;
            if (is_noticed || wound.is_met)
                note(property::damage_reported,
                     node,
                     wound.path,
                     is_noticed ? nullptr : "is damaged, but that is not reported");
            if (const bool is_due = is_repair_due(node, wound); is_due || is_noticed)
                note(property::damage_repaired,
                     node,
                     wound.path,
                     is_due ? "is still damaged" : nullptr);
            check_last_copy(node, wound);
        }
    }
}

}  // namespace glasslog::sim
