#pragma once

// A run with its source. A branch of a simulation is the same scenario with further lines, which
// the simulator runs from the start (decision 0033).

#include "gui/model/run.hpp"
#include "gui/session/origin.hpp"
#include "gui/session/source.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// Receives the events of one source into a Run.
class Branch {
public:
    Branch(std::string title, std::unique_ptr<Source> source, Origin origin = {})
        : name(std::move(title)), source_(std::move(source)), origin_(std::move(origin)) {}

    // Adds new events for about `budget`. True if anything has changed.
    bool receive(std::chrono::milliseconds budget);

    // Waits for new events, at most for this time.
    void wait(Duration longest);

    // Called before another branch is removed. removed: its index and its origin.
    void detach(std::size_t removed, const Origin& its_origin);

    void expect_nodes_of(const Branch& other) { run_.expect_nodes_of(other.run_); }

    const Run& run() const { return run_; }

    // Without a given scenario, it is that of the header, once this has arrived.
    const Origin& origin() const { return origin_; }

    // Why reading has stopped early; empty otherwise.
    const Bilingual& problem() const { return problem_; }

    bool is_ended() const { return is_ended_ && waiting_at_ == waiting_.size(); }

    // No new events for two seconds, although the trace has no end.
    bool is_quiet() const;

    bool may_be_endless() const { return source_ && source_->may_be_endless(); }

    // A running cluster.
    bool is_live() const { return is_live_; }

    std::map<NodeId, runtime::Endpoint> brokers() const {
        return source_ ? source_->brokers() : std::map<NodeId, runtime::Endpoint>();
    }

    bool is_sampled() const { return run_.is_sampled; }

    std::string name;  // empty: the original run
    Instant seen;      // the latest time that was shown
    Instant left_at;   // the time shown when the user went to an unrelated run
    bool is_saved = false;

private:
    bool take_batch();

    std::unique_ptr<Source> source_;  // null after its end
    Origin origin_;
    Run run_;
    std::vector<trace::Event> waiting_;  // from waiting_at_ on, not yet appended
    std::size_t waiting_at_ = 0;
    Bilingual problem_;
    bool is_live_ = source_->is_live();
    bool is_ended_ = false;
    std::chrono::steady_clock::time_point last_news_ = std::chrono::steady_clock::now();
};

}  // namespace glasslog::gui
