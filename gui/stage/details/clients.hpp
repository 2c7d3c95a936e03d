#pragma once

// What the annotators that follow single clients have in common.

#include "core/trace/kinds/application.hpp"
#include "gui/stage/details/annotator.hpp"

#include <map>
#include <string>
#include <utility>

namespace glasslog::gui::pace {

// What an annotator keeps about each client. Those that have left the stage make way for new ones.
template <typename State>
class ClientStates {
public:
    // Calls `change` with the state of the client. Returns false if it is not on the stage.
    bool edit(const Facts& facts, NodeId id, const auto& change) {
        const NodeFacts* const node = facts.node(id);
        if (node == nullptr || node->is_server()) return false;
        std::erase_if(states_, [&](const auto& one) { return facts.node(one.first) == nullptr; });
        change(states_[id]);
        return true;
    }

    // Calls `visit` with the facts and the state of each visible client.
    void for_each(const Facts& facts, const auto& visit) const {
        for (const auto& [id, state] : states_) {
            if (facts.is_visible(id)) visit(*facts.node(id), state);
        }
    }

private:
    std::map<NodeId, State> states_;
};

// Tells which client has opened a connection, because the events of brokers name only the latter.
class ClientConnections {
public:
    void open(const Facts& facts, const kinds::ConnectionOpened& k) {
        const NodeFacts* const node = facts.node(k.from);
        if (node == nullptr || node->is_server()) return;
        if (clients_.size() == connections_max) clients_.erase(clients_.begin());
        clients_[k.connection] = k.from;
    }

    NodeId client_of(std::int64_t connection) const {
        const auto found = clients_.find(connection);
        return found == clients_.end() ? no_node : found->second;
    }

private:
    static constexpr std::size_t connections_max = 4'096;

    std::map<std::int64_t, NodeId> clients_;
};

// A name, a key or a value, which only the Cast translates.
inline Phrase cast_word(std::string text) {
    return {"%1", {std::move(text)}};
}

// Appends an item, and drops the oldest one if the list is full.
template <typename List>
void append_within(List& list, std::size_t size_max, typename List::value_type item) {
    if (list.size() >= size_max) list.erase(list.begin());
    list.push_back(std::move(item));
}

}  // namespace glasslog::gui::pace
