#pragma once

// What the stage shows while its subject is KRaft or ZooKeeper.
//
//      clients        members               controllers, or the tree
//     ┌ Shop ┐   ┌ Broker 1 ───────┐   ┌ KRaft ───────────────────────────────┐
//     │      │ → │ [ana] [bia]     │ ← │ Controller 1  [topic] [leader]       │
//     └──────┘   └─────────────────┘   │ Controller 2  [topic] [leader]       │
//
// As in annotations.hpp, the arguments of a Phrase can be names of the scenario.

#include "gui/stage/model/stage_model.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// A record, a change of the metadata, a value or a command.
struct CardTile {
    enum class Form : std::uint8_t { original, copy, uncommitted, awaited, lost, rejected };

    Phrase text;
    Phrase kind = {};  // in small letters above the text
    Color color = Color::keyless;
    Form form = Form::original;
    std::optional<Icon> badge = {};  // fills a tile without a text
    std::optional<RecordId> record = {};
};

// The session of a client whose heartbeats do not arrive.
struct Countdown {
    Duration left;
    Duration timeout;
};

struct NodeCard {
    StageNode node;
    Icon icon = Icon::server;
    std::vector<Caption> lines = {};  // below the name and, if it is down, its state
    std::optional<Countdown> countdown = {};
    Phrase number = {};  // its epoch or its token
    Caption title = {};  // above the tiles
    std::vector<CardTile> tiles = {};
};

struct ZnodeRow {
    enum class State : std::uint8_t { present, deleted, expired };

    std::string path;
    std::string name;  // the path, or its last part below the row of its parent
    int depth = 0;
    State state = State::present;
    Caption note = {};
    std::optional<CardTile> tile = {};  // its data, or its owner
    NodeId owner = no_node;
    std::vector<NodeId> watchers = {};
};

struct CardLink {
    enum class Kind : std::uint8_t {
        writes,    // from a producer to a leader, or from the holder of a lock to its resource
        controls,  // from the active controller to a broker
        peers,     // between two cards of one column
        session,   // from a member to all servers of ZooKeeper
    };

    Kind kind = Kind::writes;
    NodeId from = no_node;
    NodeId to = no_node;
    bool is_cut = false;
};

struct Coordination {
    std::vector<NodeCard> clients;  // producers, and the resources behind locks
    std::vector<NodeCard> members;  // brokers, and the other clients of ZooKeeper
    std::vector<NodeCard> controllers;
    std::vector<NodeCard> unused;  // servers of ZooKeeper beside a KRaft cluster
    std::vector<StageVoter> ensemble;
    std::vector<ZnodeRow> znodes;
    std::vector<CardLink> links;
};

}  // namespace glasslog::gui
