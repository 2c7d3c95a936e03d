#pragma once

// The Trace of one reactor of a real broker: prints log lines and important events to standard
// error, and writes all events to the trace file and to watching programs, if there are any.

#include "cli/node/broker/log_line.hpp"
#include "cli/node/broker/log_rate_limit.hpp"
#include "core/os/trace/trace_feed.hpp"
#include "core/runtime/clock.hpp"
#include "core/trace/reactor_trace.hpp"

#include <map>

namespace glasslog::cli {

class BrokerTrace final : public runtime::Trace {
public:
    BrokerTrace(const runtime::Clock& clock,
                os::TraceFeed& feed,
                trace::ReactorTrace::Options options,
                LogFormat format);

    bool wants(runtime::TraceLevel level) const override;

    runtime::EventId emit(runtime::EventKind kind,
                          ByteView bytes,
                          runtime::EventId second_cause) override;

    runtime::EventId current_cause() const override;
    void set_current_cause(runtime::EventId cause) override;

    // Writes buffered events to the feed.
    void flush() { events_.flush(); }

    // False if no one reads the events.
    bool is_wanted() const { return feed_.is_wanted(); }

private:
    // The payload of the client_named of an open connection, and when it was last emitted.
    struct ClientName {
        Bytes payload;
        Instant emitted;
    };

    void repeat_client_name(runtime::EventKind kind, ByteView bytes);
    void log(std::uint16_t kind, ByteView bytes);
    void log_write_error();
    void print(const LogEntry& entry) const;

    const runtime::Clock& clock_;
    const os::TraceFeed& feed_;
    trace::ReactorTrace events_;
    NodeId node_;
    LogFormat format_;
    bool is_write_error_logged_ = false;
    // Each component has its own limit, so that the events of a start with many partitions do not
    // suppress other lines, such as "listening on".
    std::map<std::string, LogRateLimit> limits_;
    std::map<std::int64_t, ClientName> client_names_;  // by connection
};

}  // namespace glasslog::cli
