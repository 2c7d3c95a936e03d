#include "cli/sim/play/lanes.hpp"

#include "core/base/text/parse.hpp"
#include "core/timeline/snapshot/snapshot.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/kinds/zookeeper.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr std::size_t gutter_width = 10;
constexpr std::size_t overhang_width = 24;  // the text of the last column may be this much wider
constexpr std::size_t rows_between_names = 24;
constexpr int burst_rows_max = 4;
constexpr Duration burst_length = Duration::milliseconds(100);

// Counts the columns of UTF-8 text that has no wide characters.
std::size_t columns_of(std::string_view text) {
    return static_cast<std::size_t>(
        std::ranges::count_if(text, [](char byte) { return (byte & 0xC0) != 0x80; }));
}

std::string gutter_of(Instant time) {
    return fmt::format("{:>9} ", fmt::format("{}", time));
}

}  // namespace

Lanes::Lanes(LaneOptions options)
    : options_(std::move(options)),
      column_width_(
          std::clamp<std::size_t>((std::max(options_.width, gutter_width + overhang_width) -
                                   gutter_width - overhang_width) /
                                      std::max<std::size_t>(options_.nodes.size() - 1, 1),
                                  4,
                                  16)),
      lanes_(options_.nodes.size()) {}

const std::string& Lanes::choose(const std::string& en, const std::string& pt) const {
    return options_.is_portuguese && !pt.empty() ? pt : en;
}

void Lanes::see(const trace::Event& event) {
    if (event.time - counted_at_ >= Duration::seconds(1)) print_counts();
    now_ = event.time;
    node_ = event.node;
    const trace::AnyKind kind = trace::decode(event);
    if (const auto* const started = kind.as<trace::kinds::NodeStarted>()) {
        const auto name = std::ranges::find(options_.nodes, started->name);
        if (name != options_.nodes.end())
            lane_of_[node_] = std::size_t(name - options_.nodes.begin());
    }
    if (const auto* const fault = kind.as<trace::kinds::FaultInjected>()) {
        using enum trace::FaultSort;
        const bool has_row_in_lane = fault->sort.is_one_of(crash, start, pause);
        if (fault->is_end() || !has_row_in_lane)
            say(now_,
                "» " + spoken_words(fault->text),
                fault->is_end() ? Colour::green : Colour::red);
    }
    const auto lane = lane_of_.find(node_);
    if (lane == lane_of_.end()) return;
    see_process(kind, lanes_[lane->second]);
    see_roles(kind);
    see_records(kind, lanes_[lane->second]);
}

void Lanes::see_process(const trace::AnyKind& kind, Lane& lane) {
    namespace kinds = trace::kinds;
    const auto change = [&](const char* line, Colour colour, const char* en, const char* pt) {
        note(colour, en, pt);
        lane.line = line;
    };
    kind.match(
        [&](const kinds::NodeStarted&) {
            if (std::exchange(lane.has_started, true)) note(Colour::green, "restarts", "reinicia");
            lane.line = "│";
        },
        [&](const kinds::NodeCrashed& crash) {
            if (crash.how == trace::CrashSort::power)
                return change(" ", Colour::red, "loses power", "fica sem energia");
            change(" ", Colour::red, "crashes", "cai");
        },
        [&](const kinds::NodeStopped&) { change(" ", Colour::yellow, "stops", "para"); },
        [&](const kinds::NodePaused&) { change("┊", Colour::red, "is paused", "é pausado"); },
        [&](const kinds::NodeResumed&) { change("│", Colour::green, "resumes", "continua"); });
}

void Lanes::see_roles(const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    kind.match(
        [&](const kinds::QuorumRoleChanged& e) {
            if (e.role == trace::QuorumRole::leader)
                note(Colour::cyan, "leads the quorum", "lidera o quórum");
        },
        [&](const kinds::RoleClaimed& e) {
            if (e.state == trace::ClaimState::won)
                note(Colour::cyan, "wins " + e.path, "ganha " + e.path);
            if (e.state == trace::ClaimState::resigned)
                note(Colour::yellow, "gives up " + e.path, "deixa " + e.path);
        },
        [&](const kinds::LeaderChanged& e) {
            const std::string name = spoken_partition(e.topic, e.partition);
            if (e.leader == node_) note_partition(e.topic, "leads " + name, "lidera " + name);
        },
        [&](const kinds::IsrChanged& e) {
            std::vector<std::string> members;
            for (const NodeId member : e.isr.items()) {
                if (lane_of_.contains(member))
                    members.push_back(spoken(options_.nodes[lane_of_.at(member)]));
            }
            const std::string text = fmt::format("ISR {}: {}",
                                                 spoken_partition(e.topic, e.partition),
                                                 fmt::join(members, ", "));
            note_partition(e.topic, text, text);
        },
        [&](const kinds::ReadingResumed& e) {
            const std::string name = spoken_partition(e.topic, e.partition);
            note_partition(e.topic,
                           fmt::format("reads {} from {}", name, e.offset),
                           fmt::format("lê {} desde {}", name, e.offset));
        },
        [&](const kinds::MarkerAppended& e) {
            const std::string place =
                fmt::format("{} {}", e.result, spoken_partition(e.topic, e.partition));
            note_partition(e.topic, "marker: " + place, "marca: " + place);
        });
}

void Lanes::see_records(const trace::AnyKind& kind, Lane& lane) {
    namespace kinds = trace::kinds;
    const auto count = [&](std::int64_t more, const char* en, const char* pt) {
        lane.count += more;
        if (more != 0) lane.count_text = fmt::format("{} {}", choose(en, pt), lane.count);
    };
    const auto move_end = [&](const auto& e, Offset end) {
        if (e.topic.starts_with("__")) return;
        const std::string name = spoken_partition(e.topic, e.partition);
        const std::int64_t more = end.value() - std::exchange(lane.log_ends[name], end.value());
        if (more < 0) {
            note(Colour::red,
                 fmt::format("loses {} from {} on", name, end),
                 fmt::format("perde {} desde {}", name, end));
        }
        count(more, "log", "log");
    };
    kind.match([&](const kinds::BatchAppended& e) { move_end(e, e.last + 1); },
               [&](const kinds::LogTruncated& e) { move_end(e, e.to); },
               [&](const kinds::LogOpened& e) { move_end(e, e.log_end); },
               [&](const kinds::ProduceAcked& e) { count(e.count, "acks", "acks"); },
               [&](const kinds::RecordConsumed& e) { count(e.count, "read", "leu"); });
}

void Lanes::note(Colour colour, const std::string& en, const std::string& pt) {
    if (colour == Colour::red) print_counts();
    print_row({{lane_of_.at(node_), choose(en, pt), colour}});
}

void Lanes::note_partition(const std::string& topic, const std::string& en, const std::string& pt) {
    if (topic.starts_with("__")) return;
    auto& [since, row_count] = bursts_[node_];
    if (now_ - since > burst_length) row_count = 0;
    if (row_count++ == 0) since = now_;
    if (row_count <= burst_rows_max) note(Colour::cyan, en, pt);
    if (row_count == burst_rows_max + 1) note(Colour::cyan, "… and more", "… e mais");
}

void Lanes::print_counts() {
    counted_at_ = now_;
    std::vector<Cell> cells;
    for (std::size_t at = 0; at < lanes_.size(); ++at) {
        if (lanes_[at].count_text.empty()) continue;
        // In a narrow column, only the number fits.
        std::string text = std::exchange(lanes_[at].count_text, {});
        if (columns_of(text) >= column_width_) text = std::to_string(lanes_[at].count);
        cells.push_back({at, std::move(text), Colour::dim});
    }
    if (!cells.empty()) print_row(cells);
}

// Each name takes the first row that has room for it, so that long names are not cut short.
void Lanes::print_names() {
    std::vector<std::string> rows;
    for (std::size_t at = 0; at < options_.nodes.size(); ++at) {
        const std::size_t column = gutter_width + at * column_width_;
        const auto free = std::ranges::find_if(rows, [&](const std::string& row) {
            return columns_of(row) + 2 <= column;
        });
        std::string& row = free == rows.end() ? rows.emplace_back() : *free;
        row += std::string(column - columns_of(row), ' ') + spoken(options_.nodes[at]);
    }
    for (const std::string& row : rows)
        fmt::print("{}\n", painted(row, Colour::bold));
    rows_since_names_ = 0;
}

// A text that is wider than its column hides the lines to its right.
void Lanes::print_row(const std::vector<Cell>& cells) {
    if (rows_since_names_ >= rows_between_names) print_names();
    ++rows_since_names_;
    std::string row = painted(gutter_of(now_), Colour::dim);
    std::size_t used = 0;
    for (std::size_t at = 0; at < lanes_.size(); ++at) {
        const auto found = std::ranges::find(cells, at, &Cell::lane);
        const Cell cell = found == cells.end() ? Cell{at, lanes_[at].line, Colour::dim} : *found;
        if ((at > 0 && used >= at * column_width_) || cell.text == " ") continue;
        row += std::string(at * column_width_ - used, ' ') + painted(cell.text, cell.colour);
        used = at * column_width_ + columns_of(cell.text);
    }
    fmt::print("{}\n", row);
}

void Lanes::say(Instant time, const std::string& text, Colour colour) {
    now_ = time;
    print_counts();
    std::string gutter = gutter_of(time);
    std::string line;
    const auto flush = [&] {
        fmt::print("{}{}\n",
                   painted(gutter, Colour::dim),
                   painted(std::exchange(line, {}), colour));
        gutter.assign(gutter_width, ' ');
    };
    for (const std::string_view paragraph : split_list(text, '\n')) {
        for (const std::string_view word : split_list(paragraph, ' ')) {
            const std::size_t width = gutter_width + columns_of(line) + 1 + columns_of(word);
            if (!line.empty() && width > options_.width) flush();
            line += fmt::format("{}{}", line.empty() ? "" : " ", word);
        }
        flush();
    }
}

std::string Lanes::spoken(const std::string& name) const {
    const auto found = options_.spoken.find(name);
    return found == options_.spoken.end() ? name : found->second;
}

// "cut b1 | shop" becomes "cut Broker 1 | Shop".
std::string Lanes::spoken_words(const std::string& text) const {
    std::vector<std::string> words;
    for (const std::string_view word : split_list(text, ' '))
        words.push_back(spoken(std::string(word)));
    return fmt::format("{}", fmt::join(words, " "));
}

std::string Lanes::spoken_partition(const std::string& topic, PartitionIndex partition) const {
    return fmt::format("{}-{}", spoken(topic), partition);
}

std::string Lanes::painted(const std::string& text, Colour colour) const {
    if (!options_.has_colour || colour == Colour::plain) return text;
    return fmt::format("\033[{}m{}\033[0m", static_cast<int>(colour), text);
}

}  // namespace glasslog::cli
