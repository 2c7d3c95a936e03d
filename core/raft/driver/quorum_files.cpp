#include "core/raft/driver/quorum_files.hpp"

#include "core/raft/quorum_state.hpp"
#include "core/storage/integrity/report.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

namespace glasslog::raft {

QuorumFiles::QuorumFiles(const runtime::Runtime& runtime,
                         const std::string& root,
                         const std::string& folder,
                         Uuid directory)
    : runtime_(runtime),
      state_file_(runtime, fmt::format("{}/{}", folder, quorum_state_file_name)),
      memory_file_(runtime, fmt::format("{}/{}", root, quorum_memory_file_name)) {
    memory_.directory = directory;
}

void QuorumFiles::load_memory(runtime::IoDone<void> done) {
    auto loaded =
        [this, done = std::move(done)](Expected<storage::PairVerdict, IoError> verdict) mutable {
            if (!verdict) return done(Unexpected{std::move(verdict).error()});
            take_memory(*verdict);
            done({});
        };
    memory_file_.load(false, gate_.wrap(std::move(loaded)));
}

// A directory that was formatted again is another replica, which has made no promises.
void QuorumFiles::take_memory(const storage::PairVerdict& verdict) {
    auto found = verdict.content ? decode_quorum_memory(*verdict.content) : std::nullopt;
    const auto rival = verdict.rival ? decode_quorum_memory(*verdict.rival) : std::nullopt;
    if (rival && (!found || rival->write_count > found->write_count)) found = rival;
    needs_save_ = verdict.rival || (verdict.content && !found);
    if (verdict.content && !found) {
        storage::report_damage(runtime_.trace,
                               memory_file_.path(),
                               "it cannot be decoded",
                               "it is written again");
    }
    has_memory_ = found && found->directory == memory_.directory;
    if (has_memory_) memory_ = std::move(*found);
}

void QuorumFiles::load_state(Writer writer, runtime::IoDone<void> done) {
    auto loaded = [this, writer, done = std::move(done)](
                      Expected<storage::PairVerdict, IoError> verdict) mutable {
        if (!verdict) return done(Unexpected{std::move(verdict).error()});
        done(take_state(*verdict, writer));
    };
    state_file_.load(writer == Writer::kafka, gate_.wrap(std::move(loaded)));
}

// If all files are missing, no save has ever completed, and so no vote was sent. An unreadable
// quorum-state is an error unless quorum-memory has the vote, which it lacks if Kafka has voted
// since: the node could vote a second time in that epoch.
Expected<void, IoError> QuorumFiles::take_state(const storage::PairVerdict& verdict,
                                                Writer writer) {
    const std::string_view text = verdict.content ? as_text(verdict.content->view()) : "";
    const auto read = decode_quorum_state(text);
    if (verdict.content && !read && (!has_memory_ || writer == Writer::kafka)) {
        return Unexpected{IoError{
            .subject = state_file_.path(),
            .detail = fmt::format("{}; without this file the node could vote twice: restore it "
                                  "from a backup, or remove the data directory and format it, "
                                  "which makes the node a new replica",
                                  read.error().text())}};
    }
    has_state_ = read || has_memory_;
    if (!has_state_) return {};
    if (!read) {
        storage::report_damage(runtime_.trace,
                               state_file_.path(),
                               verdict.content ? "it cannot be decoded" : "it is missing",
                               "it is restored from quorum-memory");
    }
    const QuorumState filed = read ? *read : QuorumState();
    memory_.state = later_of(filed, memory_.state);
    // Without quorum-memory, nothing shows whether the file or its copy is the outdated one. The
    // epoch and vote of the file are safe to take even if they are garbage, but not its leader.
    // They also count if Kafka may have voted.
    if (verdict.rival && (!has_memory_ || writer == Writer::probably_glasslog)) {
        if (const auto rival = decode_quorum_state(as_text(verdict.rival->view())))
            memory_.state = later_of(memory_.state, {rival->epoch, no_node, rival->voted});
    }
    needs_save_ = needs_save_ || !read || verdict.rival || memory_.state != filed;
    named_ = voters_in_quorum_state(text);
    named_.push_back(memory_.state.leader);
    named_.push_back(memory_.state.voted.id);
    return {};
}

// The first quorum-memory waits for quorum-state, so its existence proves that the folder was in
// use. Later writes run side by side, because an election waits for both.
void QuorumFiles::save_state(const QuorumState& state,
                             const VotersAt& voters,
                             runtime::IoDone<void> done) {
    std::vector<NodeId> ids;
    for (const Voter& voter : voters.voters.all())
        ids.push_back(voter.voter_id);
    const Bytes text = Bytes::copy_of(as_bytes(voters.kraft_version >= dynamic_voters
                                                   ? encode_quorum_state(state)
                                                   : encode_quorum_state_with_voters(state, ids)));
    memory_.state = state;
    if (!has_state_) {
        auto written = [this, done = std::move(done)](Expected<void, IoError> outcome) mutable {
            if (!outcome) return done(std::move(outcome));
            has_state_ = true;
            save_memory(std::move(done));
        };
        return state_file_.write(text, gate_.wrap(std::move(written)));
    }

    struct Both {
        runtime::IoDone<void> done;
        int left_count = 2;
    };

    const auto both = std::make_shared<Both>(Both{std::move(done)});
    const auto written = [both](Expected<void, IoError> outcome) {
        const bool is_over = --both->left_count == 0 || !outcome;
        if (is_over && both->done) std::exchange(both->done, {})(std::move(outcome));
    };
    state_file_.write(text, gate_.wrap(written));
    save_memory(written);
}

void QuorumFiles::save_memory(runtime::IoDone<void> done) {
    if (!has_state_ && !has_memory_) {
        return runtime_.executor.post(gate_.wrap([done = std::move(done)]() mutable { done({}); }));
    }
    has_memory_ = true;
    ++memory_.write_count;
    memory_file_.write(encode_quorum_memory(memory_), gate_.wrap(std::move(done)));
}

void QuorumFiles::recheck() {
    state_file_.recheck();
    memory_file_.recheck();
}

}  // namespace glasslog::raft
