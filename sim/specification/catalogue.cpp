#include "sim/specification/catalogue.hpp"

#include "core/base/text/parse.hpp"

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

}  // namespace

std::span<const PropertySubject* const> property_subjects() {
    static constexpr const PropertySubject* subjects[]{&client_subject,
                                                       &replication_subject,
                                                       &quorum_subject,
                                                       &availability_subject,
                                                       &storage_subject,
                                                       &group_subject,
                                                       &queue_subject,
                                                       &transaction_subject,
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
        for (const std::string_view alias : split_list(one->aliases, ' ')) {
            if (spells(text, alias)) return one;
        }
    }
    return nullptr;
}

bool is_anomaly(std::string_view name) {
    return std::ranges::any_of(anomaly_subject.properties, [name](const Property* one) {
        return one->name == name && one->part_of == &property::history;
    });
}

void PropertySet::watch(const Property& property) {
    if (listed_.empty() || !contains(property)) listed_.push_back(&property);
}

bool PropertySet::contains(const Property& property) const {
    return listed_.empty() || std::ranges::find(listed_, &property) != listed_.end();
}

}  // namespace glasslog::sim
