#pragma once

// Lanes: prints a run as a timeline that goes down the terminal, with a column for each node.

#include "core/trace/event.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

// The numbers are those of ANSI's escape codes.
enum class Colour : std::uint8_t {
    plain = 0,
    bold = 1,
    dim = 2,
    red = 31,
    green = 32,
    yellow = 33,
    cyan = 36
};

struct LaneOptions {
    std::vector<std::string> nodes;                  // others have no column
    std::map<std::string, std::string> spoken = {};  // the lesson calls "b2" "Broker 2"
    std::size_t width = 100;                         // columns of the terminal
    bool is_portuguese = false;
    bool has_colour = false;
};

class Lanes {
public:
    explicit Lanes(LaneOptions options);

    // Prints a row for an event that changes a node, its role or its logs. Appends and reads are
    // summed up in a row of their own, once a second.
    void see(const trace::Event& event);

    // Prints a paragraph across all columns.
    void say(Instant time, const std::string& text, Colour colour);

    const std::string& choose(const std::string& en, const std::string& pt) const;

private:
    struct Lane {
        const char* line = " ";  // shows whether the node runs
        bool has_started = false;
        std::map<std::string, std::int64_t> log_ends;
        std::int64_t count = 0;  // records in its logs, acknowledged or read
        std::string count_text;  // empty unless the count has changed since the last row
    };

    struct Cell {
        std::size_t lane = 0;
        std::string text;
        Colour colour = Colour::plain;
    };

    void see_process(const trace::AnyKind& kind, Lane& lane);
    void see_roles(const trace::AnyKind& kind);
    void see_records(const trace::AnyKind& kind, Lane& lane);
    void note(Colour colour, const std::string& en, const std::string& pt);
    void note_partition(const std::string& topic, const std::string& en, const std::string& pt);
    void print_counts();
    void print_names();
    void print_row(const std::vector<Cell>& cells);
    std::string spoken(const std::string& name) const;
    std::string spoken_words(const std::string& text) const;
    std::string spoken_partition(const std::string& topic, PartitionIndex partition) const;
    std::string painted(const std::string& text, Colour colour) const;

    LaneOptions options_;
    std::size_t column_width_;
    std::vector<Lane> lanes_;
    std::map<NodeId, std::size_t> lane_of_;
    Instant now_;
    NodeId node_ = no_node;  // where the present event happens
    Instant counted_at_;
    std::size_t rows_since_names_ = SIZE_MAX;

    // A broker with many partitions changes them all at once; only the first rows are printed.
    std::map<NodeId, std::pair<Instant, int>> bursts_;
};

}  // namespace glasslog::cli
