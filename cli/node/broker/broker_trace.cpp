#include "cli/node/broker/broker_trace.hpp"

#include "core/trace/log.hpp"

#include <cstdio>
#include <unistd.h>

namespace glasslog::cli {
namespace {

std::string_view colour(trace::LogLevel level) {
    if (isatty(STDERR_FILENO) == 0) return "";
    if (level == trace::LogLevel::error) return "\033[31m";
    return level == trace::LogLevel::warning ? "\033[33m" : "";
}

// The text of a log line; for other events, their name and fields.
LogEntry line_of(std::uint16_t kind, const Bytes& bytes) {
    if (kind == trace::kinds::LogLine::kind.number) {
        const auto line = trace::decode<trace::kinds::LogLine>(bytes);
        if (line) return {static_cast<trace::LogLevel>(line->level), line->room, line->text};
    }
    return {trace::LogLevel::info,
            "event",
            fmt::format("{} {}", trace::kind_name(kind), trace::fields_text(kind, bytes))};
}

bool is_logged(std::uint16_t kind) {
    namespace kinds = trace::kinds;
    for (const std::uint16_t known : {kinds::LogLine::kind.number,
                                      kinds::RecoveryStarted::kind.number,
                                      kinds::RecoveryCut::kind.number,
                                      kinds::RecoveryFinished::kind.number,
                                      kinds::DiskFailed::kind.number,
                                      kinds::TopicCreated::kind.number,
                                      kinds::TopicDeleted::kind.number}) {
        if (kind == known) return true;
    }
    return false;
}

}  // namespace

BrokerTrace::BrokerTrace(const runtime::Clock& clock,
                         os::TraceFeed& feed,
                         trace::ReactorTrace::Options options,
                         LogFormat format)
    : clock_(clock),
      feed_(feed),
      events_(clock, feed, options),
      node_(options.node),
      format_(format) {}

bool BrokerTrace::wants(runtime::TraceLevel level) const {
    if (level == runtime::TraceLevel::log) return true;
    return is_wanted() && events_.wants(level);
}

runtime::EventId BrokerTrace::emit(runtime::EventKind kind,
                                   ByteView bytes,
                                   runtime::EventId second_cause) {
    if (is_logged(kind.value())) log(kind.value(), bytes);
    if (!is_wanted()) return runtime::no_event;
    repeat_client_name(kind, bytes);
    const runtime::EventId id = events_.emit(kind, bytes, second_cause);
    if (events_.writer().error() && !is_write_error_logged_) log_write_error();
    return id;
}

// A connection reports its client id once. A window that begins to watch while a file or another
// window already reads the events would never learn it, so it is repeated before later requests.
void BrokerTrace::repeat_client_name(runtime::EventKind kind, ByteView bytes) {
    namespace kinds = trace::kinds;
    constexpr Duration interval = Duration::seconds(1);
    constexpr std::size_t names_max = 4096;  // a close goes unnoticed while no one reads
    if (kind.value() == kinds::ClientNamed::kind.number) {
        const Bytes payload = Bytes::copy_of(bytes);
        const auto named = trace::decode<kinds::ClientNamed>(payload);
        if (client_names_.size() == names_max) client_names_.erase(client_names_.begin());
        if (named) client_names_[named->connection] = {payload, clock_.now()};
    } else if (kind.value() == kinds::ConnectionClosed::kind.number) {
        const auto closed = trace::decode<kinds::ConnectionClosed>(Bytes::copy_of(bytes));
        if (closed) client_names_.erase(closed->connection);
    } else if (kind.value() == kinds::RequestReceived::kind.number && feed_.is_watched()) {
        const auto request = trace::decode<kinds::RequestReceived>(Bytes::copy_of(bytes));
        const auto name = request ? client_names_.find(request->connection) : client_names_.end();
        if (name == client_names_.end() || clock_.now() - name->second.emitted < interval) return;
        name->second.emitted = clock_.now();
        events_.emit(runtime::EventKind(kinds::ClientNamed::kind.number),
                     name->second.payload.view(),
                     runtime::no_event);
    }
}

void BrokerTrace::print(const LogEntry& entry) const {
    const std::string line = format_ == LogFormat::json
                                 ? json_log_line(entry, clock_.wall(), node_)
                                 : text_log_line(entry, clock_.wall(), colour(entry.level));
    std::fputs(line.c_str(), stderr);
}

// Reports the first write error at once; a broker may run for months after it.
void BrokerTrace::log_write_error() {
    is_write_error_logged_ = true;
    print({trace::LogLevel::error,
           "trace",
           fmt::format("cannot write the trace file, later events are lost: {}",
                       events_.writer().error()->text())});
}

// Lines at level ERROR are not limited.
void BrokerTrace::log(std::uint16_t kind, ByteView bytes) {
    const LogEntry line = line_of(kind, Bytes::copy_of(bytes));
    if (line.level < trace::LogLevel::info) return;
    if (line.level >= trace::LogLevel::error) return print(line);
    const auto suppressed = limits_[std::string(line.component)].admit(clock_.now());
    if (suppressed.value_or(0) > 0) {
        print({trace::LogLevel::warning,
               "log",
               fmt::format("{} log lines were suppressed", *suppressed)});
    }
    if (suppressed) print(line);
}

runtime::EventId BrokerTrace::current_cause() const {
    return events_.current_cause();
}

void BrokerTrace::set_current_cause(runtime::EventId cause) {
    events_.set_current_cause(cause);
}

}  // namespace glasslog::cli
