#include "sim/specification/catalogue.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

bool spells(std::string_view text, std::string_view name) {
    const auto plain = [](char c) {
        if (c == '_') return '-';
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    };
    return !text.empty() && std::ranges::equal(text, name, {}, plain, plain);
}

// The properties that notice the same accident, before or after each other.
constexpr const Property* signs_of_lost_records[]{&property::acked_records_kept,
                                                  &property::consumed_in_order,
                                                  &property::committed_records_same,
                                                  &property::committed_records_recovered,
                                                  &property::consumed_is_committed,
                                                  &property::leader_candidate_complete,
                                                  &property::replicas_equal,
                                                  &property::log_intact,
                                                  &property::no_false_damage,
                                                  &property::damaged_replica_waits,
                                                  &property::compaction_keeps_latest,
                                                  &property::table_matches_log,
                                                  &property::tiers_complete,
                                                  &property::copies_match_log,
                                                  &property::fetch_matches_log,
                                                  &property::sequence_contiguous,
                                                  &property::all_or_nothing,
                                                  &property::at_least_once,
                                                  &property::lost_write,
                                                  &property::unseen,
                                                  &property::inconsistent_offsets,
                                                  &property::poll_skip,
                                                  &property::int_poll_skip,
                                                  &property::nonmonotonic_poll,
                                                  &property::int_nonmonotonic_poll,
                                                  &property::nonmonotonic_send};

constexpr const Property* signs_of_repeated_records[]{&property::acked_records_kept,
                                                      &property::no_duplicate_in_log,
                                                      &property::sequence_contiguous,
                                                      &property::duplicate,
                                                      &property::nonmonotonic_send};

constexpr const Property* signs_of_aborted_reads[]{&property::all_or_nothing,
                                                   &property::no_aborted_read,
                                                   &property::no_precommitted_read,
                                                   &property::fetch_matches_log,
                                                   &property::consumed_in_order,
                                                   &property::g1a,
                                                   &property::precommitted_read};

constexpr const Property* signs_of_lost_metadata[]{&property::quorum_backed,
                                                   &property::leader_completeness,
                                                   &property::log_matching,
                                                   &property::metadata_log_matching,
                                                   &property::broker_epochs,
                                                   &property::acked_topics_kept};

constexpr const Property* signs_of_lost_acknowledgements[]{&property::accepted_stays,
                                                           &property::share_answers_stored};

constexpr std::span<const Property* const> accidents[]{signs_of_lost_records,
                                                       signs_of_repeated_records,
                                                       signs_of_aborted_reads,
                                                       signs_of_lost_metadata,
                                                       signs_of_lost_acknowledgements};

}  // namespace

std::span<const PropertySubject* const> property_subjects() {
    static constexpr const PropertySubject* subjects[]{&client_subject,
                                                       &guest_subject,
                                                       &replication_subject,
                                                       &quorum_subject,
                                                       &availability_subject,
                                                       &storage_subject,
                                                       &group_subject,
                                                       &queue_subject,
                                                       &transaction_subject,
                                                       &server_subject,
                                                       &chore_subject,
                                                       &zookeeper_subject,
                                                       &zookeeper_mode_subject,
                                                       &anomaly_subject};
    return subjects;
}

std::vector<const Property*> properties_of(Simulation simulation) {
    std::vector<const Property*> found;
    for (const PropertySubject* const subject : property_subjects()) {
        for (const Property* const one : subject->properties) {
            if (one->is_checked_in(simulation)) found.push_back(one);
        }
    }
    return found;
}

std::vector<std::string> property_names(Simulation simulation) {
    std::vector<std::string> names;
    for (const Property* const one : properties_of(simulation))
        names.emplace_back(one->name);
    return names;
}

const Property* find_property(std::string_view text, Simulation simulation) {
    for (const Property* const one : properties_of(simulation)) {
        if (spells(text, one->name)) return one;
    }
    return nullptr;
}

bool is_anomaly(std::string_view name) {
    return std::ranges::any_of(anomaly_subject.properties, [name](const Property* one) {
        return one->name == name && one->part_of == &property::history;
    });
}

std::vector<const Property*> names_for(const Property& property, bool is_zookeeper_mode) {
    std::vector<const Property*> names{&property};
    if (property.part_of != nullptr) names.push_back(property.part_of);
    if (!is_zookeeper_mode || property.part_of != &property::ensemble_sound) return names;
    names.push_back(&property::quorum_sound);
    if (property.original != nullptr) names.push_back(property.original);
    return names;
}

bool break_together(const Property& one, const Property& other) {
    return std::ranges::any_of(accidents, [&](std::span<const Property* const> signs) {
        return std::ranges::count(signs, &one) > 0 && std::ranges::count(signs, &other) > 0;
    });
}

void PropertySet::watch(const Property& property) {
    if (listed_.empty() || !contains(property)) listed_.push_back(&property);
}

bool PropertySet::contains(const Property& property) const {
    return listed_.empty() || std::ranges::find(listed_, &property) != listed_.end();
}

}  // namespace glasslog::sim
