#pragma once

// What the details of a lesson add to the stage. All subjects, from segments to ACLs, share these
// few forms, so the layout knows nothing about any of them.
//
//     ┌ Shop ────┐   ┌ Broker 1 ────────────────────┐   ┌ Billing ─────┐
//     │ status   │   │ [ana] [bia]² [commit] │[eva] │   │ processed    │  a Tray in a card
//     └──────────┘   │ └── Span ──┘        Boundary │   │ [ana] [bia]  │
//                    └──────────────────────────────┘   └──────────────┘
//                    ┌ Store ───────────────────────┐
//                    │ [ana] [bia]                  │  a Board, with trays of its own
//
// Cast::text_of() turns each Phrase into words, so its arguments can be names of the scenario.

#include "core/base/text/phrase.hpp"
#include "gui/controls/icons.hpp"
#include "gui/stage/model/record.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// `harm` is only for what is lost, refused or broken.
enum class Tone : std::uint8_t { plain, muted, accent, good, warning, harm };

// A few words, an icon, or both.
struct Caption {
    Phrase text = {};
    Tone tone = Tone::plain;
    std::optional<Icon> icon = {};

    bool empty() const { return text.pattern.empty() && !icon; }
};

// How a tile differs from that of an ordinary record.
struct TileMark {
    enum class Form : std::uint8_t {
        record,
        faded,    // it is not here any more: deleted, compacted away, or only in the store
        struck,   // it is here, but does not count: aborted or archived
        control,  // it is not a record, and shows the text and the icon of its badge: a marker
    };

    Form form = Form::record;
    Caption badge = {};              // at a corner: an icon, or up to three characters
    std::optional<Tone> frame = {};  // around the tile
};

// The tile is drawn even if the log has no record at its offset, with `content`.
struct MarkedTile {
    TileMark mark;
    Content content = {};
};

// A bracket below the offsets from `first` up to `end`, exclusive. Overlapping ones are stacked.
struct Span {
    Offset first;
    Offset end;
    Caption caption;
};

// A line just before an offset, such as the high watermark.
struct Boundary {
    Offset offset;
    Caption caption;
};

struct LogAnnotation {
    std::map<Offset, MarkedTile> tiles;
    std::vector<Span> spans;
    std::vector<Boundary> boundaries;
};

// A record outside a log.
struct Chip {
    Content content;
    TileMark mark = {};
};

// A line of a table. `left` is drawn as a small tile in the colour of `key`, if there is one.
struct TrayRow {
    Caption left;
    Caption right = {};
    std::string key = {};
};

// A title above chips and rows. Each part may be empty. Chips wrap, and the oldest give way.
struct Tray {
    Caption title;
    std::vector<Chip> chips = {};
    std::vector<TrayRow> rows = {};
};

// What the card of a client or a broker says in addition.
struct NodeAnnotation {
    Phrase kind = {};     // in place of "producer" or "consumer", such as "source connector"
    Caption status = {};  // in place of its usual state while it runs
    std::vector<Tray> trays = {};
    Caption wire = {};                     // on the wire of a client
    std::vector<std::string> writes = {};  // further topics, to which it gets wires
};

// A card for something outside the brokers and their clients, such as a database or an attacker.
struct Board {
    enum class Column : std::uint8_t { producers, brokers, consumers };

    // An arrow between the board and a node, or a dotted line that taps the wire of a client.
    struct Tie {
        enum class Kind : std::uint8_t { to_node, from_node, tap };

        NodeId node = no_node;
        Kind kind = Kind::to_node;
    };

    std::string id;
    Caption title;
    Column column = Column::brokers;
    std::vector<Tray> trays = {};  // side by side in a wide board
    std::vector<Tie> ties = {};
};

struct Annotations {
    std::map<std::pair<NodeId, PartitionName>, LogAnnotation> logs;  // by broker
    std::map<NodeId, NodeAnnotation> nodes;
    std::vector<Board> boards;
};

}  // namespace glasslog::gui
