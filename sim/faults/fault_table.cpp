// The rows of the catalogue of faults. fault_kind.hpp explains the columns.

#include "core/base/check.hpp"
#include "core/base/text/phrase.hpp"
#include "core/protocol/api.hpp"
#include "core/runtime/rare_paths.hpp"
#include "sim/faults/fault_kind.hpp"

#include <tuple>
#include <type_traits>

namespace glasslog::sim {
namespace {

// An argument that was left out keeps the initial value of the member.
template <typename T>
void assign_argument(T& member, const FaultArgument& argument) {
    using Stored = std::conditional_t<std::is_integral_v<T> || std::is_enum_v<T>, std::int64_t, T>;
    if (!std::holds_alternative<std::monostate>(argument))
        member = static_cast<T>(std::get<Stored>(argument));
}

template <typename F>
Fault make_fault(std::span<const FaultArgument> arguments) {
    F fault{};
    CHECK(arguments.size() == std::tuple_size_v<decltype(fault.arguments())>);
    [[maybe_unused]] auto next = arguments.begin();
    std::apply([&](auto&... members) { (assign_argument(members, *next++), ...); },
               fault.arguments());
    return fault;
}

template <typename F>
bool is_fault(const Fault& fault) {
    return std::holds_alternative<F>(fault);
}

// The nodes and parameters of the row must agree with F::arguments() in order and type.
template <typename F>
constexpr WorldFault in_world{make_fault<F>, is_fault<F>};

using ParameterType = FaultParameter::Type;

// Each list of words is in the order of the values that fault.hpp declares.

std::vector<std::string> counted_step_words() {
    return {"disk-change", "sent-message", "received-message"};
}

std::vector<std::string> peer_role_words() {
    return {"brokers", "controllers", "clients"};
}

std::vector<std::string> cut_direction_words() {
    return {"both-ways", "inbound", "outbound"};
}

std::vector<std::string> message_sort_words() {
    return {"request", "response"};
}

std::vector<std::string> held_api_words() {
    std::vector<std::string> words{"any", "first-of-kind"};
    for (const protocol::Api& api : protocol::apis())
        words.emplace_back(api.name);
    return words;
}

std::vector<std::string> rare_path_words() {
    std::vector<std::string> words{"some", "all"};
    for (const runtime::RarePathKind& kind : runtime::rare_paths())
        words.emplace_back(kind.name);
    return words;
}

// Most nodes never send most APIs, so the words that fit every node are drawn more often. The named
// requests change state, and are harmful if they arrive after their retry.
constexpr std::string_view drawn_apis[]{"first-of-kind",
                                        "first-of-kind",
                                        "first-of-kind",
                                        "first-of-kind",
                                        "first-of-kind",
                                        "first-of-kind",
                                        "any",
                                        "any",
                                        "Produce",
                                        "Fetch",
                                        "AlterPartition",
                                        "BrokerHeartbeat",
                                        "WriteTxnMarkers",
                                        "EndTxn",
                                        "AddPartitionsToTxn",
                                        "OffsetCommit"};

constexpr FaultParameter counted_step{.type = ParameterType::word, .words = counted_step_words};
constexpr FaultParameter step_number{
    .type = ParameterType::number, .low = 1, .drawn_low = 1, .drawn_high = 60};
constexpr FaultParameter optional_crash_model{.type = ParameterType::crash_model,
                                              .is_optional = true};
constexpr FaultParameter by_duration{
    .keyword = "by", .type = ParameterType::time, .drawn_low = 1, .drawn_high = 5'000};
constexpr FaultParameter a_path{.type = ParameterType::path};
constexpr FaultParameter a_file{.type = ParameterType::file};
constexpr FaultParameter at_byte{
    .keyword = "byte", .type = ParameterType::number, .is_optional = true};
constexpr Duration bounce_time = Duration::milliseconds(50);

constexpr FaultKind fault_table[]{
    // --- processes
    {.name = "crash",
     .brief = tr_later("%1 crashed"),
     .part = FaultPart::process,
     .about = "Ends the process. The machine and its page cache survive, and peers get connection "
              "resets.",
     .example = "crash b1",
     .needs = NodeNeed::running,
     .world = in_world<Crash>,
     .ends_by = FaultEnding::restart,
     .harm = FaultHarm::unclean_end,
     .in_chaos = "",
     .real = RealFault::kill,
     .sort = FaultSort::crash},
    {.name = "power-loss",
     .brief = tr_later("%1 lost power"),
     .part = FaultPart::process,
     .about = "Cuts the power of the machine. Peers get no reset, and the crash model decides "
              "which unsynced data survives. Without MODEL, that of the scenario applies.",
     .parameters = {optional_crash_model},
     .example = "power-loss b1 lose-unsynced+tear",
     .needs = NodeNeed::running_or_unsynced,
     .world = in_world<PowerLoss>,
     .ends_by = FaultEnding::restart,
     .harm = FaultHarm::data_loss,
     .in_chaos = "",
     .sort = FaultSort::crash},
    {.name = "bounce",
     .brief = tr_later("%1 restarts"),
     .part = FaultPart::process,
     .about = "Crashes the process, and starts it again. The trace shows a `crash`.",
     .example = "bounce b1",
     .needs = NodeNeed::running,
     .world = in_world<Crash>,
     .ends_by = FaultEnding::restart,
     .lasts = bounce_time,
     .harm = FaultHarm::unclean_end,
     .in_chaos = "",
     .real = RealFault::kill},
    {.name = "restart",
     .brief = tr_later("%1 was started again"),
     .part = FaultPart::process,
     .about = "Starts the process on the data that its disk holds. It also starts a node that the "
              "scenario declares as `later`.",
     .example = "restart b1",
     .needs = NodeNeed::down,
     .world = in_world<Restart>,
     .ends_by = FaultEnding::nothing,
     .real = RealFault::start,
     .sort = FaultSort::start},
    {.name = "stop",
     .brief = tr_later("%1 shuts down"),
     .part = FaultPart::process,
     .about = "Shuts the process down cleanly. A server syncs its logs and closes its "
              "connections, and a consumer leaves its group.",
     .example = "stop b1",
     .needs = NodeNeed::running_not_stopping,
     .operation = FaultOperation::stop,
     .ends_by = FaultEnding::restart,
     .in_chaos = "",
     .real = RealFault::stop},
    {.name = "pause",
     .brief = tr_later("%1 was paused"),
     .part = FaultPart::process,
     .about = "Suspends the process. Its sockets stay open, and receive bytes until their buffers "
              "are full.",
     .example = "pause b1 for 300ms",
     .needs = NodeNeed::running_not_paused,
     .world = in_world<Pause>,
     .in_chaos = "",
     .real = RealFault::pause,
     .sort = FaultSort::pause},
    {.name = "resume",
     .brief = tr_later("%1 continues"),
     .part = FaultPart::process,
     .about = "Ends the pause of the process.",
     .example = "resume b1",
     .needs = NodeNeed::paused,
     .operation = FaultOperation::resume,
     .ends_by = FaultEnding::nothing,
     .real = RealFault::resume},
    {.name = "busy",
     .brief = tr_later("%1 is overloaded"),
     .part = FaultPart::process,
     .about = "Blocks one reactor of the process, chosen at random. The other reactors continue.",
     .example = "busy b1 for 1s",
     .world = in_world<Busy>,
     .in_chaos = ""},
    {.name = "crash-at",
     .brief = tr_later("%1 is going to crash"),
     .part = FaultPart::process,
     .about = "Crashes the process at its Nth step of this sort from now on: in place of a change "
              "of the disk, or right after a message. The count goes on across restarts, so the "
              "crash can hit a recovery.",
     .parameters = {counted_step, step_number},
     .example = "crash-at b1 disk-change 5 for 2s",
     .world = in_world<CrashAt>,
     .ends_by = FaultEnding::disarming,
     .harm = FaultHarm::unclean_end,
     .in_chaos = "disk-change 3"},
    {.name = "power-loss-at",
     .brief = tr_later("%1 is going to lose power"),
     .part = FaultPart::process,
     .about = "Works like `crash-at`, but cuts the power.",
     .parameters = {counted_step, step_number, optional_crash_model},
     .example = "power-loss-at b1 sent-message 7 lose-suffix",
     .world = in_world<PowerLossAt>,
     .ends_by = FaultEnding::disarming,
     .harm = FaultHarm::data_loss,
     .in_chaos = "disk-change 3"},

    // --- the network
    {.name = "cut",
     .brief = tr_later("network cut between %1 and %2"),
     .part = FaultPart::network,
     .about = "Drops all packets between the two nodes.",
     .nodes = FaultNodes::link,
     .others = OthersAllowed::either,
     .example = "cut b1 | others as split",
     .world = in_world<Cut>,
     .in_chaos = "",
     .real = RealFault::cut},
    {.name = "cut-one-way",
     .brief = tr_later("network cut from %1 to %2"),
     .keyword = "cut",
     .part = FaultPart::network,
     .about = "Drops all packets in one direction. TCP acknowledgements are not simulated, so "
              "data in the other direction still arrives.",
     .nodes = FaultNodes::direction,
     .others = OthersAllowed::either,
     .example = "cut b1 -> p1",
     .world = in_world<CutOneWay>,
     .in_chaos = "",
     .real = RealFault::cut},
    {.name = "cut-off",
     .brief = tr_later("network cut around %1"),
     .part = FaultPart::network,
     .about = "Drops the packets between the node and all others of one role, or only those that "
              "it would receive or send. ZooKeeper servers count as controllers. A combined node "
              "counts as a controller on connections to a controller's listener.",
     .parameters =
         {{{.keyword = "from", .type = ParameterType::word, .words = peer_role_words},
           {.type = ParameterType::word, .is_optional = true, .words = cut_direction_words}}},
     .example = "cut-off b1 from controllers outbound for 10s",
     .world = in_world<CutOff>,
     .in_chaos = "from controllers"},
    {.name = "clog",
     .brief = tr_later("messages held between %1 and %2"),
     .part = FaultPart::network,
     .about = "Holds all packets between the two nodes, and delivers them when it is healed.",
     .nodes = FaultNodes::link,
     .example = "clog b1 | p1 for 1s",
     .world = in_world<Clog>,
     .in_chaos = "",
     .real = RealFault::cut},
    {.name = "stall-connections",
     .brief = tr_later("connections stall between %1 and %2"),
     .part = FaultPart::network,
     .about = "Holds the packets of the existing connections, and delivers them when it is "
              "healed, even if the sender has closed the connection. New connections work, so a "
              "request can arrive after its retry.",
     .nodes = FaultNodes::link,
     .example = "stall-connections p1 | b1 for 5s",
     .world = in_world<StallConnections>,
     .in_chaos = ""},
    {.name = "hold-message",
     .brief = tr_later("message held from %1 to %2"),
     .part = FaultPart::network,
     .about =
         "Holds the Nth request or response of an API, and what follows on its connection, "
         "as `stall-connections` does. The API is a name such as `Produce`, or `any`. With "
         "`first-of-kind`, only the first message of each API counts, which favours rare ones.",
     .nodes = FaultNodes::direction,
     .others = OthersAllowed::either,
     .parameters =
         {{{.type = ParameterType::word, .words = held_api_words, .drawn_words = drawn_apis},
           {.type = ParameterType::word, .words = message_sort_words},
           {.type = ParameterType::number, .low = 1, .drawn_low = 1, .drawn_high = 5}}},
     .example = "hold-message p1 -> b1 Produce request 2 for 40s",
     .world = in_world<HoldMessage>,
     .in_chaos = "any request 1"},
    {.name = "slow-link",
     .brief = tr_later("slow network between %1 and %2"),
     .part = FaultPart::network,
     .about = "Delays every packet between the two nodes by this time.",
     .nodes = FaultNodes::link,
     .parameters = {by_duration},
     .example = "slow-link b1 | p1 by 5ms",
     .world = in_world<SlowLink>,
     .in_chaos = "by 20ms",
     .real = RealFault::delay},
    {.name = "throttle",
     .brief = tr_later("little bandwidth between %1 and %2"),
     .part = FaultPart::network,
     .about = "Limits each direction of the link to this many bytes per second.",
     .nodes = FaultNodes::link,
     .parameters = {{{.keyword = "to",
                      .type = ParameterType::number,
                      .suffix = "/s",
                      .low = 1,
                      .high = 1'000'000'000'000,
                      .drawn_low = 2'000,
                      .drawn_high = 1'000'000}}},
     .example = "throttle b1 | p1 to 1000/s",
     .world = in_world<Throttle>,
     .in_chaos = "to 200000/s"},
    {.name = "reset",
     .brief = tr_later("connections reset between %1 and %2"),
     .part = FaultPart::network,
     .about = "Resets all connections between the two nodes.",
     .nodes = FaultNodes::link,
     .example = "reset b1 | p1",
     .world = in_world<Reset>,
     .ends_by = FaultEnding::nothing,
     .in_chaos = "",
     .real = RealFault::reset},
    {.name = "half-open",
     .brief = tr_later("half-open connections from %1 to %2"),
     .part = FaultPart::network,
     .about = "The first node loses its connections to the second, which does not notice and "
              "keeps sending until TCP times out. New connections work.",
     .nodes = FaultNodes::direction,
     .example = "half-open b1 -> p1",
     .world = in_world<HalfOpen>,
     .ends_by = FaultEnding::nothing,
     .in_chaos = ""},
    {.name = "refuse-connects",
     .brief = tr_later("%1 refuses connections"),
     .part = FaultPart::network,
     .about = "Refuses new connections to the node.",
     .example = "refuse-connects b1 for 1s",
     .world = in_world<RefuseConnects>,
     .in_chaos = ""},
    {.name = "hang-connects",
     .brief = tr_later("%1 ignores new connections"),
     .part = FaultPart::network,
     .about = "Leaves attempts to connect to the node without an answer.",
     .example = "hang-connects b1 for 1s",
     .world = in_world<HangConnects>,
     .in_chaos = ""},
    {.name = "wrong-host",
     .brief = tr_later("address of %1 leads to %2"),
     .part = FaultPart::network,
     .about = "New connections to the host name of the first node reach the second, as with an "
              "old DNS entry.",
     .nodes = FaultNodes::direction,
     .others = OthersAllowed::never,
     .example = "wrong-host b1 -> b2 for 1s",
     .world = in_world<WrongHost>,
     .in_chaos = ""},

    // --- disks
    {.name = "slow-disk",
     .brief = tr_later("disk of %1 slow"),
     .part = FaultPart::disk,
     .about = "Every operation of the disk takes this many times as long.",
     .parameters = {{{.type = ParameterType::number,
                      .prefix = "x",
                      .low = 1,
                      .high = 100'000,
                      .drawn_low = 2,
                      .drawn_high = 1'000}}},
     .example = "slow-disk b1 x10",
     .world = in_world<SlowDisk>,
     .in_chaos = "x20"},
    {.name = "stall-disk",
     .brief = tr_later("disk of %1 stalled"),
     .alias = "fsync-stall",
     .part = FaultPart::disk,
     .about =
         "No operation of the disk completes. After `glasslog.disk.stall.timeout.ms`, a broker "
         "hands its partitions over.",
     .example = "stall-disk b1 for 1s",
     .world = in_world<StallDisk>,
     .in_chaos = ""},
    {.name = "full-disk",
     .brief = tr_later("disk of %1 full"),
     .part = FaultPart::disk,
     .about = "Writes fail after this many more bytes. Then no file or directory can be created "
              "either.",
     .parameters = {{{.keyword = "after",
                      .type = ParameterType::number,
                      .drawn_low = 1,
                      .drawn_high = 100'000}}},
     .example = "full-disk b1 after 1000",
     .world = in_world<FullDisk>,
     .harm = FaultHarm::offline_partitions,
     .is_outlived = true,
     .in_chaos = "after 20000"},
    {.name = "fail-sync",
     .brief = tr_later("a sync fails on %1"),
     .part = FaultPart::disk,
     .about = "The next sync of a file whose path begins with PATH fails, and its data never "
              "reaches the disk. A restarted broker lacks these records, even if it has "
              "acknowledged them.",
     .parameters = {a_path},
     .example = "fail-sync b1 data/orders-0/",
     .world = in_world<FailSync>,
     .harm = FaultHarm::data_loss,
     .in_chaos = "data/"},
    {.name = "fail-read",
     .brief = tr_later("a read fails on %1"),
     .part = FaultPart::disk,
     .about = "Reads of files whose path begins with PATH fail.",
     .parameters = {a_path},
     .example = "fail-read b1 data/orders-0/",
     .world = in_world<FailRead>,
     .harm = FaultHarm::offline_partitions,
     .is_outlived = true,
     .in_chaos = "data/"},
    {.name = "no-descriptors",
     .brief = tr_later("%1 cannot open files"),
     .part = FaultPart::disk,
     .about = "No file can be opened, as if the process had too many open files.",
     .example = "no-descriptors b1 for 1s",
     .world = in_world<NoDescriptors>,
     .harm = FaultHarm::offline_partitions,
     .is_outlived = true,
     .in_chaos = ""},
    {.name = "dead-disk",
     .brief = tr_later("disk of %1 broken"),
     .part = FaultPart::disk,
     .about = "Every operation of the disk fails.",
     .example = "dead-disk b1",
     .world = in_world<DeadDisk>,
     .harm = FaultHarm::unclean_end,
     .in_chaos = ""},
    {.name = "dead-directory",
     .brief = tr_later("a directory of %1 broken"),
     .part = FaultPart::disk,
     .about = "Every operation in this log directory fails.",
     .parameters = {{{.type = ParameterType::directory}}},
     .example = "dead-directory b1 data2",
     .world = in_world<DeadDirectory>,
     .harm = FaultHarm::offline_partitions,
     .in_chaos = "data2"},

    // --- damage
    {.name = "bit-rot",
     .brief = tr_later("a bit flipped on %1"),
     .part = FaultPart::disk,
     .about = "Flips one bit of the file. In a segment, the seed favours the fields that the CRC "
              "leaves out.",
     .parameters =
         {{a_file,
           at_byte,
           {.keyword = "bit", .type = ParameterType::number, .is_optional = true, .high = 7}}},
     .example = "bit-rot b1 data/orders-0/00000000000000000000.log byte 300 bit 3",
     .world = in_world<BitRot>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},
    {.name = "lose-file",
     .brief = tr_later("a file of %1 lost"),
     .part = FaultPart::disk,
     .about = "Removes the file, or the folder with this path. A process that has the file open "
              "can go on using it.",
     .parameters = {a_file},
     .example = "lose-file b1 sealed-segment(orders-0)",
     .world = in_world<LoseFile>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},
    {.name = "shorten-file",
     .brief = tr_later("a file of %1 shortened"),
     .part = FaultPart::disk,
     .about = "Cuts the file to this many bytes. A process that has it open appends at the former "
              "end, which leaves a hole of zeros.",
     .parameters = {{a_file,
                     {.keyword = "to", .type = ParameterType::number, .is_optional = true}}},
     .example = "shorten-file b1 metadata-segment to 100",
     .world = in_world<ShortenFile>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},
    {.name = "zero-file",
     .brief = tr_later("a file of %1 zeroed"),
     .part = FaultPart::disk,
     .about = "Sets all bytes of the file to zero.",
     .parameters = {a_file},
     .example = "zero-file b1 log-starts",
     .world = in_world<ZeroFile>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},
    {.name = "zero-range",
     .brief = tr_later("part of a file of %1 zeroed"),
     .part = FaultPart::disk,
     .about = "Sets some bytes of the file to zero.",
     .parameters =
         {{a_file,
           at_byte,
           {.keyword = "length", .type = ParameterType::number, .is_optional = true, .low = 1}}},
     .example = "zero-range b1 segment byte 512 length 512",
     .world = in_world<ZeroRange>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},
    {.name = "outdate-file",
     .brief = tr_later("a file of %1 outdated"),
     .part = FaultPart::disk,
     .about = "Gives the file a content that was durable earlier, this many versions back. The "
              "disk remembers the first version and the last three.",
     .parameters =
         {{a_file,
           {.keyword = "by", .type = ParameterType::number, .is_optional = true, .low = 1}}},
     .example = "outdate-file b1 quorum-state by 1",
     .world = in_world<OutdateFile>,
     .ends_by = FaultEnding::nothing,
     .harm = FaultHarm::data_loss,
     .in_chaos = "any"},

    // --- whole servers
    {.name = "upgrade",
     .brief = tr_later("%1 changes its release"),
     .part = FaultPart::server,
     .about = "Shuts the server down cleanly, and starts it with this release, or else with the "
              "newest. The new process no longer has the scenario's `mistake`.",
     .nodes = FaultNodes::server,
     .parameters = {{{.keyword = "to", .type = ParameterType::release, .is_optional = true}}},
     .example = "upgrade b1 to 4.0",
     .operation = FaultOperation::upgrade,
     .ends_by = FaultEnding::restart,
     .lasts = bounce_time,
     .in_chaos = ""},
    {.name = "clone",
     .brief = tr_later("%1 cloned"),
     .part = FaultPart::server,
     .about = "Starts a second machine, such as `b1-copy`, with a copy of the disk of a broker or "
              "controller. The controller accepts one running broker for each `node.id`, so the "
              "copy of a running broker is refused and stops after a minute. If the original is "
              "down, the copy takes its place, and the original is refused until the copy has "
              "ended. Healing cuts the power of the copy.",
     .nodes = FaultNodes::server,
     .example = "clone b1 for 5s",
     .operation = FaultOperation::clone,
     .in_chaos = ""},
    {.name = "wipe",
     .brief = tr_later("disk of %1 replaced"),
     .part = FaultPart::server,
     .about = "Cuts the power of the server, and gives it an empty, newly formatted disk. A "
              "broker loses the records of topics with one replica, and copies the others from "
              "their leaders.",
     .nodes = FaultNodes::server,
     .example = "wipe b1 for 1s",
     .operation = FaultOperation::wipe,
     .ends_by = FaultEnding::restart,
     .harm = FaultHarm::data_loss,
     .in_chaos = "",
     .sort = FaultSort::disk_replaced},
    {.name = "backup",
     .brief = tr_later("disk of %1 backed up"),
     .part = FaultPart::server,
     .about = "Copies the files of the server, for a later `restore`.",
     .nodes = FaultNodes::server,
     .example = "backup b1",
     .operation = FaultOperation::backup,
     .ends_by = FaultEnding::nothing,
     .in_chaos = ""},
    {.name = "restore",
     .brief = tr_later("disk of %1 restored"),
     .part = FaultPart::server,
     .about = "Cuts the power of the server, and gives it the files of its last `backup`.",
     .nodes = FaultNodes::server,
     .example = "restore b1 for 1s",
     .operation = FaultOperation::restore,
     .ends_by = FaultEnding::restart,
     .harm = FaultHarm::data_loss,
     .in_chaos = "",
     .sort = FaultSort::disk_restored},
    {.name = "move-replicas",
     .brief = tr_later("%1 moves replicas between disks"),
     .part = FaultPart::server,
     .about = "Each replica of the broker begins to move to its next log directory.",
     .example = "move-replicas b1",
     .operation = FaultOperation::move_replicas,
     .ends_by = FaultEnding::nothing,
     .in_chaos = ""},

    // --- clocks
    {.name = "clock-skew",
     .brief = tr_later("clock of %1 wrong"),
     .part = FaultPart::clock,
     .about = "The wall clock is ahead by this time, or behind if it is negative.",
     .parameters = {{{.keyword = "by",
                      .type = ParameterType::signed_time,
                      .drawn_low = 100,
                      .drawn_high = 600'000}}},
     .example = "clock-skew b1 by 5s",
     .world = in_world<ClockSkew>,
     .in_chaos = "by 30s"},
    {.name = "clock-drift",
     .brief = tr_later("clock of %1 drifts"),
     .part = FaultPart::clock,
     .about = "The monotonic clock and the wall clock run faster by this many parts per million, "
              "or slower if the number is negative.",
     .parameters = {{{.keyword = "by",
                      .type = ParameterType::number,
                      .suffix = "ppm",
                      .low = -900'000,
                      .high = 1'000'000,
                      .drawn_low = 100,
                      .drawn_high = 200'000}}},
     .example = "clock-drift b1 by 100ppm",
     .world = in_world<ClockDrift>,
     .in_chaos = "by 50000ppm"},
    {.name = "clock-jump",
     .brief = tr_later("clock of %1 jumps"),
     .part = FaultPart::clock,
     .about = "The monotonic clock jumps forward by the first time. The wall clock jumps by the "
              "second, which may be negative.",
     .parameters = {{by_duration,
                     {.keyword = "wall",
                      .type = ParameterType::signed_time,
                      .is_optional = true,
                      .drawn_low = 100,
                      .drawn_high = 600'000}}},
     .example = "clock-jump b1 by 5s wall 3s",
     .world = in_world<ClockJump>,
     .ends_by = FaultEnding::nothing,
     .in_chaos = "by 3s wall 20s"},

    // --- the object store
    {.name = "slow-store",
     .brief = tr_later("store slow"),
     .part = FaultPart::store,
     .about = "Each call takes this much longer.",
     .nodes = FaultNodes::none,
     .parameters = {by_duration},
     .example = "slow-store by 500ms",
     .world = in_world<SlowStore>,
     .in_chaos = "by 700ms",
     .sort = FaultSort::store},
    {.name = "flaky-store",
     .brief = tr_later("store unreliable"),
     .part = FaultPart::store,
     .about = "One in this many calls fails, at random. A put or remove that fails has no effect, "
              "has it at once, or has it within a second.",
     .nodes = FaultNodes::none,
     .parameters = {{{.keyword = "every",
                      .type = ParameterType::number,
                      .low = 1,
                      .drawn_low = 2,
                      .drawn_high = 10}}},
     .example = "flaky-store every 3",
     .world = in_world<FlakyStore>,
     .in_chaos = "every 3",
     .sort = FaultSort::store},
    {.name = "dead-store",
     .brief = tr_later("store down"),
     .part = FaultPart::store,
     .about = "Each call is refused, or fails after a second.",
     .nodes = FaultNodes::none,
     .example = "dead-store for 5s",
     .world = in_world<DeadStore>,
     .in_chaos = "",
     .sort = FaultSort::store},
    {.name = "stale-store",
     .brief = tr_later("store outdated"),
     .part = FaultPart::store,
     .about = "Reads miss a new object, and find a removed one, for this time.",
     .nodes = FaultNodes::none,
     .parameters = {by_duration},
     .example = "stale-store by 2s",
     .world = in_world<StaleStore>,
     .in_chaos = "by 2s",
     .sort = FaultSort::store},

    // --- security
    {.name = "eavesdrop",
     .brief = tr_later("eavesdropper between %1 and %2"),
     .part = FaultPart::security,
     .about = "An attacker reads all messages between the two nodes: names, passwords and proofs "
              "of logins, and the values of records. From TLS it gets ciphertext.",
     .nodes = FaultNodes::link,
     .example = "eavesdrop p1 | b1",
     .security = SecurityNeed::any_line,
     .operation = FaultOperation::attack,
     .in_chaos = "",
     .sort = FaultSort::eavesdropper},
    {.name = "meddle",
     .brief = tr_later("messages altered between %1 and %2"),
     .part = FaultPart::security,
     .about = "An attacker turns the first digit of each value into 9, or a 9 into 1, and "
              "computes a new CRC. Without TLS it does so only on connections of loads. With TLS "
              "it changes one bit of each TLS record, and the receiver closes the connection.",
     .nodes = FaultNodes::link,
     .example = "meddle p1 | b1",
     .security = SecurityNeed::any_line,
     .operation = FaultOperation::attack,
     .in_chaos = "",
     .sort = FaultSort::meddler},
    {.name = "expire-certificate",
     .brief = tr_later("certificate of %1 expired"),
     .part = FaultPart::security,
     .about = "The certificate of the node expires. Open connections continue. With `sasl`, only "
              "listeners present certificates.",
     .example = "expire-certificate b1",
     .security = SecurityNeed::tls,
     .operation = FaultOperation::attack,
     .in_chaos = "",
     .sort = FaultSort::certificate_expired},
    {.name = "renew-certificate",
     .brief = tr_later("certificate of %1 renewed"),
     .part = FaultPart::security,
     .about = "The node gets a new certificate.",
     .example = "renew-certificate b1",
     .security = SecurityNeed::tls,
     .operation = FaultOperation::attack,
     .ends_by = FaultEnding::nothing,
     .sort = FaultSort::certificate_renewed},
    {.name = "change-acl",
     .brief = tr_later("an ACL of %1 changed"),
     .part = FaultPart::security,
     .about = "Removes one of the `acl` lines that apply to the user of the node, or adds a "
              "random ACL for this user or for `*`. The ACL names the node's topic or group, a "
              "prefix of it, or a name that almost matches. Healing undoes the change.",
     .example = "change-acl p1 for 1s",
     .security = SecurityNeed::acls,
     .operation = FaultOperation::change_acl,
     .in_chaos = ""},

    // --- the code
    {.name = "rare-path",
     .brief = tr_later("rare path forced"),
     .part = FaultPart::code,
     .about = "All nodes take a [rare path](rare-paths.md) more often, the smaller N is. The word "
              "is its name, `all`, or `some` for a quarter of them that the seed chooses.",
     .nodes = FaultNodes::none,
     .parameters = {{{.type = ParameterType::word, .words = rare_path_words},
                     {.keyword = "every",
                      .type = ParameterType::number,
                      .low = 1,
                      .high = 1'000'000,
                      .drawn_low = 2,
                      .drawn_high = 20}}},
     .example = "rare-path early-segment-roll every 3",
     .world = in_world<ForceRarePath>,
     .in_chaos = "some every 5"},
};

}  // namespace

std::span<const FaultKind> fault_kinds() {
    return fault_table;
}

}  // namespace glasslog::sim
