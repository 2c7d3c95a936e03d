#pragma once

// Runs the client calls of one tab in a thread of its own. A job waits for its responses there, and
// returns a reply, which the thread of the window runs.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/survey.hpp"
#include "gui/window/sources/cluster_access.hpp"

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

namespace glasslog::gui::browser {

class Link;

template <typename T>
using Result = Expected<T, client::ClientError>;

// Only a reply may use widgets. An empty reply does nothing.
using Reply = std::function<void()>;
using Job = std::function<Reply(Link&)>;

// One job at a time. The thread begins with the first job.
class Worker {
public:
    explicit Worker(ClusterAccess access) : access_(std::move(access)) {}

    // Cancels the job, and waits for the thread.
    ~Worker();

    // It must not be called while is_busy().
    void start(Job job);

    // The calls of the running job return Cause::closed within 20 ms. Its reply still runs.
    void cancel() { is_cancelled_ = true; }

    // Runs the reply of the job if it has ended, or else its newest progress report.
    void deliver();

    // From start() until deliver() has run the reply.
    bool is_busy() const { return is_busy_; }

private:
    friend class Link;

    void run();

    const ClusterAccess access_;
    bool is_busy_ = false;  // used only by the thread of the window
    std::atomic<bool> is_cancelled_ = false;

    std::mutex mutex_;  // guards the members below
    std::condition_variable changed_;
    Job job_;
    Reply reply_;
    bool is_done_ = false;
    bool is_stopping_ = false;
    std::thread thread_;
};

// The connections that a job uses.
class Link {
public:
    explicit Link(Worker& worker);

    // Calls `ask` with a completion callback, and waits for it. Cause::closed: cancelled.
    template <typename T, typename Ask>
    Result<T> wait(Ask ask) {
        std::optional<Result<T>> answer;
        if (!is_cancelled()) ask([&answer](Result<T> given) { answer.emplace(std::move(given)); });
        // After a cancellation the node never runs again, so the callback is not called later.
        while (!answer && !is_cancelled())
            reactor_.node().run_until([&answer] { return answer.has_value(); },
                                      Duration::milliseconds(20));
        if (answer) return std::move(*answer);
        return Unexpected{client::ClientError{.cause = client::Cause::closed, .detail = {}}};
    }

    // Requests the brokers and all topics for view().
    Result<void> refresh();

    // Returns all partitions of a topic, or only that one.
    Result<client::PartitionSet> partitions_of(const std::string& topic,
                                               std::optional<PartitionIndex> only);

    // Waits for the requests of a survey.
    Result<void> finish(client::Survey& survey);

    // Replaces the progress report that the window has not run yet.
    void report(Reply progress);

    bool is_cancelled() const { return worker_.is_cancelled_; }

    // Returns the settings for another client of the cluster.
    client::ClusterConfig config(const char* client_id = watching_client_id) const {
        return worker_.access_.config(client_id);
    }

    client::Admin& admin() { return admin_; }

    client::Cluster& cluster() { return admin_.cluster(); }

    const client::ClusterView& view() { return admin_.cluster().view(); }

private:
    Worker& worker_;
    ClientReactor reactor_;
    client::Admin admin_;
};

}  // namespace glasslog::gui::browser
