#include "sim/direct/exhibits/narration.hpp"

#include <fmt/format.h>

#include <array>

namespace glasslog::sim {
namespace {

// By direct::Verb. {0}: the node, or the sender; {1}: its peer; {2}: the count.
constexpr std::array raft_sentences{"{1} receives this message from {0}",
                                    "a message from {0} to {1} is lost",
                                    "a request between {0} and {1} fails",
                                    "a message from {0} to {1} is duplicated",
                                    "a timer of {0} expires",
                                    "{0} completes a sync",
                                    "{0} loses power",
                                    "{0} starts again",
                                    "the link from {0} to {1} is cut",
                                    "the link from {0} to {1} works again",
                                    "{0} is paused",
                                    "{0} continues",
                                    "{0} gets an empty disk",
                                    "{0} loses its list of voters",
                                    "{0} cannot connect to {1}",
                                    "the requests of {0} to {1} fail",
                                    "a client writes to {0}",
                                    "a client reads from {0}",
                                    "{0} takes a snapshot",
                                    "{0} is asked to add the voter {1}",
                                    "{0} is asked to remove the voter {1}",
                                    "{0} is asked to update the voter {1}",
                                    "{0} is asked to upgrade kraft.version",
                                    "{0} resigns",
                                    "{2} ms pass",
                                    "{2} ms pass, in which the leader should stay",
                                    "{0} is cut off for {2} ms",
                                    "all faults end, and time passes"};

static_assert(raft_sentences.size() == static_cast<std::size_t>(direct::Verb::settle) + 1);

// By partitions::Verb. {0}: the broker.
constexpr std::array partition_sentences{"a producer sends a batch to {0}",
                                         "a producer sends its last batch to {0} again",
                                         "a consumer reads from {0}",
                                         "a client asks {0} for the end offset",
                                         "an operator deletes old records on {0}",
                                         "{0} sends a Fetch",
                                         "the leader receives the Fetch of {0}",
                                         "{0} receives the response",
                                         "the connection of {0} to its leader ends",
                                         "an old Fetch of {0} arrives",
                                         "{0} writes to its log",
                                         "{0} completes a sync",
                                         "a timer of {0} expires",
                                         "{0} saves its high watermark",
                                         "{0} receives new metadata",
                                         "the controller receives the ISR change of {0}",
                                         "{0} receives the response to its ISR change",
                                         "the controller receives a heartbeat of {0}",
                                         "the session of {0} expires, so the controller fences it",
                                         "an operator elects the preferred leader",
                                         "an operator changes the replicas",
                                         "{0} crashes",
                                         "{0} loses power",
                                         "{0} begins a controlled shutdown",
                                         "{0} starts again",
                                         "all faults end, and time passes"};

static_assert(partition_sentences.size() == partitions::verb_count);

}  // namespace

std::string narration_of(const direct::Command& command, int controller_count) {
    if (command.verb == direct::Verb::heal && command.node == 0) return "all links work again";
    const auto name = [controller_count](int node) {
        return fmt::format("{}{}", node <= controller_count ? 'c' : 'b', node);
    };
    const bool has_message = names_message(command.verb);
    return fmt::format(fmt::runtime(raft_sentences.at(static_cast<std::size_t>(command.verb))),
                       name(has_message ? command.message.from : command.node),
                       name(has_message ? command.message.to : command.peer),
                       command.count);
}

std::string narration_of(const partitions::Command& command) {
    return fmt::format(fmt::runtime(partition_sentences.at(static_cast<std::size_t>(command.verb))),
                       fmt::format("b{}", command.broker));
}

}  // namespace glasslog::sim
