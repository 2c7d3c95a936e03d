#include "core/trace/file/merge.hpp"

#include "core/base/check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace glasslog::trace {
namespace {

// The file's number takes the last two decimal digits of an id, where a person can read it.
constexpr std::int64_t id_stride = 100;

static_assert(merged_files_max < id_stride);

EventId numbered(EventId id, std::size_t file) {
    if (id == no_event) return no_event;
    return EventId(id.value() * id_stride + file);
}

// A damaged file may hold any number: one that is too large wraps around.
std::int64_t numbered(std::int64_t connection, std::size_t file) {
    const auto wide =
        static_cast<std::uint64_t>(connection) * static_cast<std::uint64_t>(id_stride);
    return static_cast<std::int64_t>(wide + file);
}

// 0 when the difference overflows, which only a damaged header can cause.
Duration since(std::int64_t zero_ns, std::int64_t origin_ns) {
    std::int64_t out = 0;
    return __builtin_sub_overflow(origin_ns, zero_ns, &out) ? Duration()
                                                            : Duration::nanoseconds(out);
}

}  // namespace

Expected<std::size_t, InputError> TraceMerger::add(const std::string& name,
                                                   const TraceHeader& header) {
    if (files_.size() == merged_files_max) {
        return Unexpected{InputError{name,
                                     "too many traces",
                                     fmt::format("at most {} at once", merged_files_max),
                                     {}}};
    }
    if (header.origin.machine.empty()) {
        return Unexpected{InputError{name,
                                     "a trace of a simulation cannot be merged with others",
                                     "traces of brokers and controllers",
                                     "open it alone"}};
    }
    if (!files_.empty() && files_.front().origin.machine != header.origin.machine) {
        return Unexpected{
            InputError{name,
                       fmt::format("was written on a different machine than {}, or before a reboot",
                                   files_.front().name),
                       "traces of processes that ran on one machine since its last reboot",
                       "open it alone"}};
    }
    files_.push_back({.name = name, .origin = header.origin, .first = {}, .last = {}});
    return files_.size();
}

Event TraceMerger::take(std::size_t file, Event event) {
    CHECK(file >= 1 && file <= files_.size(), "{}", file);
    if (!zero_ns_) {
        const auto begins_earlier = [](const File& a, const File& b) {
            return a.origin.steady_ns < b.origin.steady_ns;
        };
        zero_ns_ = std::ranges::min_element(files_, begins_earlier)->origin.steady_ns;
    }
    const Duration shift = since(*zero_ns_, files_[file - 1].origin.steady_ns);
    event.time = std::max(Instant(), event.time + shift);
    event.id = numbered(event.id, file);
    event.cause = numbered(event.cause, file);
    event.second_cause = numbered(event.second_cause, file);
    note_life(event, file);
    renumber_connection(event, file);
    return event;
}

void TraceMerger::renumber_connection(Event& event, std::size_t file) {
    AnyKind kind = decode(event);
    auto* const connection = kind.field<std::int64_t>("connection");
    if (connection == nullptr) return;
    *connection = numbered(*connection, file);
    auto* const opened = kind.as<kinds::ConnectionOpened>();
    if (opened != nullptr) match_ends(event, *opened);
    *connection = merged_connection(*connection);
    event.payload = encode_fields(kind.type(), kind.fields());
}

std::int64_t TraceMerger::merged_connection(std::int64_t connection) const {
    const auto found = merged_connections_.find(connection);
    return found == merged_connections_.end() ? connection : found->second;
}

// Ports are reused: of several ends with these addresses, the nearest in time is the other end.
void TraceMerger::match_ends(const Event& event, kinds::ConnectionOpened& opened) {
    if (opened.local.empty() || opened.peer.empty()) return;
    const bool is_opener = opened.from != no_node;
    const Addresses addresses =
        is_opener ? Addresses(opened.local, opened.peer) : Addresses(opened.peer, opened.local);
    std::vector<End>& others = (is_opener ? accepted_ : opened_)[addresses];
    const auto distance = [&](const End& end) {
        return std::abs((end.time - event.time).nanoseconds());
    };
    const auto nearest = std::ranges::min_element(others, {}, distance);
    if (nearest == others.end()) {
        const NodeId node = is_opener ? opened.from : opened.to;
        (is_opener ? opened_ : accepted_)[addresses].push_back(
            {opened.connection, node, event.time});
        return;
    }
    merged_connections_[opened.connection] = nearest->connection;
    (is_opener ? opened.to : opened.from) = nearest->node;
    others.erase(nearest);
}

// A node that was restarted has one trace for each process; their times do not overlap.
void TraceMerger::note_life(const Event& event, std::size_t file) {
    File& own = files_[file - 1];
    const bool is_start = event.kind.value() == kinds::NodeStarted::kind.number;
    if (is_start) own.node = event.node;
    if (own.node == no_node || own.node != event.node || problem_) return;
    own.first = is_start ? event.time : own.first;
    own.last = std::max(own.last, event.time);
    for (const File& other : files_) {
        const bool is_same_node = &other != &own && other.node == own.node;
        if (!is_same_node || event.time < other.first || event.time > other.last) continue;
        problem_ = InputError{
            own.name,
            fmt::format("has events of node {} at the same time as {}", own.node, other.name),
            "traces of one cluster",
            "glasslog up writes the traces of a cluster into its data directory"};
    }
}

Expected<TraceFile, InputError> merge_traces(std::vector<NamedTrace> traces) {
    CHECK(!traces.empty());
    if (traces.size() == 1) return std::move(traces.front().file);
    TraceMerger merger;
    for (const NamedTrace& trace : traces)
        TRY(merger.add(trace.name, trace.file.header));
    TraceFile all;
    all.header = traces.front().file.header;
    for (std::size_t i = 0; i < traces.size(); ++i) {
        TraceFile& file = traces[i].file;
        for (Event& event : file.events)
            all.events.push_back(merger.take(i + 1, std::move(event)));
        all.torn_bytes += file.torn_bytes;
        if (!all.error) all.error = file.error;
    }
    if (merger.problem()) return Unexpected{*merger.problem()};
    std::ranges::stable_sort(all.events, {}, &Event::time);
    return all;
}

}  // namespace glasslog::trace
