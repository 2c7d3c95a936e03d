#pragma once

// ShareLeader: drives the SharePartition of one group and one partition in one leader epoch. It
// loads the state, reads the log for one session at a time, and writes changes with one request in
// flight, so that acknowledgements that arrive meanwhile share the next one.

#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/share/driver/letter_writer.hpp"
#include "core/coordinator/share/driver/state_channel.hpp"
#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/coordinator/share/machine/state_check.hpp"
#include "core/replication/requests.hpp"

#include <deque>
#include <set>

namespace glasslog::coordinator::share {

// The settings of a group that the leaders of its partitions need.
struct ShareSettings {
    LockLimits limits;
    protocol::IsolationLevel isolation = protocol::IsolationLevel::read_uncommitted;
    bool may_renew = true;

    static ShareSettings of(const metadata::Image& image,
                            const std::string& group,
                            const Options& options);
};

// What a session may still acquire. With bytes_max > 0 it gets at least one batch.
struct Demand {
    SessionId session;
    std::string member;
    std::int64_t record_count_max = 0;
    std::int64_t bytes_max = 0;
    bool is_strict = false;
    std::uint64_t revision = 0;  // grows when the session adds a partition, as after a rejoin
};

// `records` has whole batches, which can also contain records that are not acquired.
struct Fetched {
    protocol::WireError error = protocol::WireError::none;
    Payload records = {};
    std::vector<Acquired> acquired = {};
};

class ShareLeader {
public:
    // All of this must outlive the leaders. `on_change` is called when waiting sessions should try
    // again, or when the leader may have become unused.
    struct Surroundings {
        runtime::Runtime runtime;
        replication::ReplicaManager& replicas;
        StateChannel& channel;
        LetterWriter& letters;
        const Options& options;
        metadata::ImagePtr image;
        UniqueFunction<void(const ShareKey&)> on_change = {};
        runtime::Gate gate = {};
    };

    using Acknowledged = UniqueFunction<void(protocol::WireError)>;

    // Begins to load the state.
    ShareLeader(Surroundings& surroundings, ShareKey key, LeaderEpoch epoch);

    // Notes that the session reads this partition. Returns false if acquire() would return nothing
    // to it now.
    bool join(const Demand& demand);

    // Yields no records while the state is being loaded. The callbacks of acquire() and
    // acknowledge() run once, never from inside the call, provided that fail() precedes the
    // leader's destruction.
    void acquire(Demand demand, UniqueFunction<void(Fetched)> done);

    // `done` is called when the change is committed. After an error, it may or may not be stored.
    void acknowledge(SessionId session, std::span<const Acknowledgement> all, Acknowledged done);
    void end_session(SessionId session);

    // Ends all locks, and all waiting and later calls.
    void fail(protocol::WireError error);

    // True while this session gets no records, because the stored state is being checked for it.
    bool is_checking_for(SessionId session) const;

    // True if acquire() would return records or an error to any other session.
    bool is_ready() const;

    // True if the state is loaded and a lock is free, so that new records could be acquired.
    bool awaits_records() const;

    // True if no session uses this leader, and everything is written.
    bool is_unused() const;

    protocol::WireError error() const { return error_; }

    LeaderEpoch epoch() const { return epoch_; }

private:
    struct Reader {
        Demand demand;
        UniqueFunction<void(Fetched)> done;
    };

    struct Session {
        std::string member;
        std::uint64_t revision = 0;
    };

    void choose_start();
    void begin(const Progress& stored);
    void send_check();
    void checked(const StateResult& stored);
    void check_later(protocol::WireError error);
    bool has_records_for(SessionId session) const;
    void read();
    Fetched offer(const Demand& demand, OffsetRange asked, const replication::ReadResult& result);
    void settle();
    void write();
    void write_letters();
    void report(SessionId actor);
    void reply(Acknowledged done, protocol::WireError error);
    void reply(Reader reader, Fetched fetched);
    std::optional<Offset> next_offset() const;
    Offset readable_end() const;
    ShareSettings settings() const;

    Surroundings& surroundings_;
    ShareKey key_;
    LeaderEpoch epoch_;
    std::int32_t state_epoch_ = -1;
    protocol::WireError error_ = protocol::WireError::none;
    std::optional<SharePartition> partition_;
    SharePartition::State observed_;  // after the last step, if there is an observer
    std::map<SessionId, Session> sessions_;
    std::deque<Reader> readers_;  // one for each request that is being handled
    StateCheck check_;
    bool has_warned_ = false;  // since the last check that passed
    runtime::Timer check_timer_;
    bool is_reading_ = false;
    std::int64_t record_bytes_ = 1024;     // the average in the last read
    Offset stalled_at_ = no_offset;        // a read below this end of the log has returned nothing
    std::vector<Acknowledged> unwritten_;  // wait for the next write
    std::vector<Acknowledged> writing_;    // wait for the current one
    bool is_writing_ = false;
    bool is_writing_letters_ = false;  // also during the pause after a failure
    runtime::Timer letter_timer_;
    Instant timer_at_ = Instant::never();
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator::share
