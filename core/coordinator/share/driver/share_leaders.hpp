#pragma once

// ShareLeaders: the partitions that one reactor leads for share groups. The state of a group is
// loaded for its first session, and dropped after its last, so that an empty group finds the
// offsets that an operator has set.

#include "core/coordinator/share/driver/share_leader.hpp"

namespace glasslog::coordinator::share {

class ShareLeaders {
public:
    // All arguments must outlive this object. `replicas` belongs to the same reactor.
    ShareLeaders(const runtime::Runtime& runtime,
                 replication::ReplicaManager& replicas,
                 StateChannel& channel,
                 LetterWriter& letters,
                 const Options& options);
    ~ShareLeaders();

    // Must be called after the ReplicaManager has received the image.
    void apply(metadata::ImagePtr image);

    // Returns false if acquire() would return neither records nor an error now.
    bool join(const ShareKey& key, const Demand& demand);

    // These call the ShareLeader of the key. They fail with NOT_LEADER_OR_FOLLOWER unless this
    // reactor leads the partition.
    void acquire(const ShareKey& key, Demand demand, UniqueFunction<void(Fetched)> done);
    void acknowledge(const ShareKey& key,
                     SessionId session,
                     std::span<const Acknowledgement> all,
                     ShareLeader::Acknowledged done);
    void end_session(const ShareKey& key, SessionId session);

    // Calls `done` when acquire() may return something to the session for one of the keys, never
    // from inside this call. The caller limits the time with cancel_wait().
    void wait(replication::WaitId id,
              SessionId session,
              std::vector<ShareKey> keys,
              UniqueFunction<void()> done);
    void cancel_wait(replication::WaitId id);

    // Fails all waiting and later calls.
    void stop();

private:
    struct Wait {
        std::vector<ShareKey> keys;
        UniqueFunction<void()> done;
    };

    // `unchecked` has the waits of sessions for which ShareLeader::is_checking_for() holds.
    // `awaited_records` is true if all other waits also watch the log for new records.
    struct Entry {
        std::unique_ptr<ShareLeader> leader;
        std::set<replication::WaitId> waits = {};
        std::map<replication::WaitId, SessionId> unchecked = {};
        bool awaited_records = false;
        Instant reload_at = Instant::never();  // when a failed leader is replaced
    };

    std::optional<LeaderEpoch> leader_epoch(const ShareKey& key) const;
    ShareLeader& leader_in(const ShareKey& key, LeaderEpoch epoch);
    void note_change(const ShareKey& key);
    void review(const ShareKey& key);
    void wake(replication::WaitId id);

    ShareLeader::Surroundings surroundings_;
    std::map<ShareKey, Entry> entries_;
    std::map<replication::WaitId, Wait> waits_;
    std::set<ShareKey> changed_;  // until the next task
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator::share
