#pragma once

// The catalogue of all properties. The scenario parser, the scripts of the direct simulations,
// --help and docs/reference/properties.md derive from it.
//
// To add a property, declare it with its needs in the header of its subject, put it into the list
// that follows the declarations, and report it from a checker (sim/checkers/checker.hpp).

#include "sim/specification/anomalies.hpp"
#include "sim/specification/chores.hpp"
#include "sim/specification/clients.hpp"
#include "sim/specification/groups.hpp"
#include "sim/specification/guests.hpp"
#include "sim/specification/quorum.hpp"
#include "sim/specification/replication.hpp"
#include "sim/specification/servers.hpp"
#include "sim/specification/storage.hpp"
#include "sim/specification/transactions.hpp"
#include "sim/specification/zookeeper.hpp"

#include <initializer_list>
#include <string>
#include <vector>

namespace glasslog::sim {

// In the order of the reference page.
std::span<const PropertySubject* const> property_subjects();

std::vector<const Property*> properties_of(Simulation simulation);
std::vector<std::string> property_names(Simulation simulation);

// Finds a property of this simulation by its name. Upper and lower case are equal, and
// so are '_' and '-'. Returns nullptr for an unknown one.
const Property* find_property(std::string_view text, Simulation simulation);

// True for the name of an anomaly of a history. A scenario forbids it by `always no NAME`.
bool is_anomaly(std::string_view name);

// Returns the names that demand this property in a scenario: its own, and that of its whole. In
// ZooKeeper mode the ensemble does the work of the quorum, so the names of the quorum stand for it.
std::vector<const Property*> names_for(const Property& property, bool is_zookeeper_mode);

// True if one accident, such as the loss of a record, breaks both properties.
bool break_together(const Property& one, const Property& other);

// The properties that a direct simulation watches. A new set has all of them.
class PropertySet {
public:
    PropertySet() = default;

    PropertySet(std::initializer_list<const Property*> listed) : listed_(listed) {}

    // The first call narrows the set from all properties to this one.
    void watch(const Property& property);

    bool contains(const Property& property) const;

    // Empty if the set has all properties.
    std::span<const Property* const> listed() const { return listed_; }

    friend bool operator==(const PropertySet&, const PropertySet&) = default;

private:
    std::vector<const Property*> listed_;
};

// The first violation in a direct simulation, and the number of the step that has caused it.
struct Finding {
    const Property* property = nullptr;
    std::string text;
    std::uint64_t event = 0;
};

}  // namespace glasslog::sim
