// glasslog sim trace message: prints the fields and bytes of one message of a simulated run.

#include "cli/common/frame_json.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/json.hpp"
#include "core/protocol/frame.hpp"
#include "sim/run/sent_message.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <optional>

namespace glasslog::cli {
namespace {

struct MessageFlags {
    std::string file;
    std::optional<std::uint64_t> seed;
    std::uint64_t event = 0;
    bool is_json = false;
    sim::Extensions extensions;
};

constexpr std::size_t shown_bytes_max = 4096;
constexpr std::size_t line_bytes = 16;

// Returns nothing for the messages of Kafka.
std::optional<zookeeper::OpCode> opcode_of(const sim::SentMessage& message) {
    const zookeeper::OpCode op{message.event.api_key - zookeeper::api_key_base};
    return op >= zookeeper::OpCode::close_session ? std::optional(op) : std::nullopt;
}

Expected<DecodedMessage, DecodeError> decode_message(const sim::SentMessage& message) {
    const protocol::ApiKey key{message.event.api_key};
    const protocol::Version version{message.event.api_version};
    const std::size_t start = std::min(protocol::length_prefix_size, message.bytes.size());
    const Bytes frame = message.bytes.slice(start, message.bytes.size() - start);
    if (const auto op = opcode_of(message)) {
        const auto sender =
            message.event.is_response ? zookeeper::Sender::server : zookeeper::Sender::client;
        return describe_zookeeper_frame(frame.view(), *op, sender);
    }
    if (message.event.is_response) {
        const auto response = TRY(protocol::decode_response_frame(key, version, frame));
        auto body = TRY(protocol::describe(key, version, protocol::Side::response, response.body));
        return DecodedMessage{JsonObject().value("correlation_id", response.correlation_id).done(),
                              std::move(body)};
    }
    const auto request = TRY(protocol::decode_request_frame(frame));
    const auto& client = request.header.client_id;
    JsonObject header;
    header.value("api_key", message.event.api_key)
        .value("api_version", message.event.api_version)
        .value("correlation_id", request.header.correlation_id)
        .json("client_id", client ? json_string(*client) : "null");
    auto body = TRY(protocol::describe(key, version, protocol::Side::request, request.body));
    return DecodedMessage{header.done(), std::move(body)};
}

void print_message(const sim::SentMessage& message,
                   const DecodedMessage& decoded,
                   const MessageFlags& flags) {
    const auto op = opcode_of(message);
    const std::string api =
        op ? name(*op) : std::string(protocol::api_name(protocol::ApiKey{message.event.api_key}));
    const std::size_t size = message.bytes.size();
    const ByteView shown = message.bytes.view().first(std::min(size, shown_bytes_max));
    if (flags.is_json) {
        JsonObject out;
        out.text("api", api)
            .value("version", message.event.api_version)
            .value("is_response", message.event.is_response)
            .value("size", size)
            .json("message",
                  JsonObject().json("header", decoded.header).json("body", decoded.body).done())
            .text("hex", fmt::format("{:02x}", fmt::join(shown, "")));
        fmt::print("{}\n", out.done());
        return;
    }
    fmt::print("{} {}, version {}, {} bytes\nheader {}\nbody   {}\n",
               api,
               message.event.is_response ? "response" : "request",
               message.event.api_version,
               size,
               decoded.header,
               decoded.body);
    for (std::size_t at = 0; at < shown.size(); at += line_bytes) {
        const ByteView line = shown.subspan(at, std::min(line_bytes, shown.size() - at));
        fmt::print("{:04x}   {:02x}\n", at, fmt::join(line, " "));
    }
    if (shown.size() < size) fmt::print("and {} more bytes\n", size - shown.size());
}

// Only the header of a trace is needed, which has its scenario and seed.
Expected<sim::Scenario, InputError> run_with_message(const MessageFlags& flags) {
    const auto header = trace_header_in(flags.file);
    if (!header) return read_run(flags.file, "", flags.seed, flags.extensions);
    if (flags.seed) return Unexpected{InputError{"--seed", "a trace has its own seed", {}, {}}};
    return recorded_run(*header, flags.file, flags.extensions);
}

ExitCode show_message(const MessageFlags& flags) {
    const auto scenario = run_with_message(flags);
    if (!scenario) return complain("sim trace message", scenario.error());
    const std::uint64_t seed = scenario->seed;
    const auto message = sim::find_sent_message(*scenario, seed, trace::EventId{flags.event});
    if (!message) {
        return complain(
            "sim trace message",
            InputError{"EVENT",
                       fmt::format("no message has the id {} with seed {}", flags.event, seed),
                       "the id of a message_sent event",
                       "glasslog sim trace show TRACE --kind message_sent lists them"});
    }
    const auto decoded = decode_message(*message);
    if (!decoded) {
        fmt::print(stderr, "glasslog sim trace message: {}\n", decoded.error().text());
        return ExitCode::failed;
    }
    print_message(*message, *decoded, flags);
    return ExitCode::done;
}

}  // namespace

void add_message_command(CLI::App& trace, Action& action, const sim::Extensions& extensions) {
    auto flags = std::make_shared<MessageFlags>(MessageFlags{.extensions = extensions});
    CLI::App* command =
        trace.add_subcommand("message", "Run a scenario again, and print one of its messages");
    command
        ->add_option("file",
                     flags->file,
                     "A trace that this version has written, a scenario, or the name of a lesson")
        ->required();
    command->add_option("event", flags->event, "Id of a message_sent event, without its #")
        ->required();
    command->add_option("--seed N", flags->seed, "Random seed (default: the one in the scenario)");
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    command->footer(
        "Examples:\n"
        "  glasslog sim trace show my.trace --kind message_sent\n"
        "  glasslog sim trace message my.trace 1234");
    command->callback([flags, &action] { action = [flags] { return show_message(*flags); }; });
}

}  // namespace glasslog::cli
