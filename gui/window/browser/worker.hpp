#pragma once

// Runs the client calls of one tab in a thread of its own. A job waits for its responses there, and
// returns a reply, which the thread of the window runs.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/survey.hpp"
#include "core/os/os_node.hpp"

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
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

// The address that the user gave, and the brokers that the map or any tab has seen since: new
// connections do not depend on one broker. Copies share the list, also between threads.
class Bootstrap {
public:
    explicit Bootstrap(runtime::Endpoint first) : first_(std::move(first)) {}

    void learn(const std::map<NodeId, runtime::Endpoint>& brokers) const;
    client::ClusterConfig config() const;

private:
    struct Known {
        std::mutex mutex;
        std::map<NodeId, runtime::Endpoint> brokers;
    };

    runtime::Endpoint first_;
    std::shared_ptr<Known> known_ = std::make_shared<Known>();
};

// One job at a time. The thread begins with the first job.
class Worker {
public:
    explicit Worker(Bootstrap bootstrap) : bootstrap_(std::move(bootstrap)) {}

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

    const Bootstrap bootstrap_;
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
            node_.run_until([&answer] { return answer.has_value(); }, Duration::milliseconds(20));
        if (answer) return std::move(*answer);
        return Unexpected{client::ClientError{.cause = client::Cause::closed, .detail = {}}};
    }

    // Requests the brokers and all topics for view().
    Result<void> refresh();

    // Waits for the requests of a survey.
    Result<void> finish(client::Survey& survey);

    // Replaces the progress report that the window has not run yet.
    void report(Reply progress);

    bool is_cancelled() const { return worker_.is_cancelled_; }

    // Returns the settings for another client of the cluster.
    client::ClusterConfig config() const { return worker_.bootstrap_.config(); }

    client::Admin& admin() { return admin_; }

    client::Cluster& cluster() { return admin_.cluster(); }

    const client::ClusterView& view() { return admin_.cluster().view(); }

private:
    Worker& worker_;
    os::OsNode node_;
    client::Admin admin_;
};

}  // namespace glasslog::gui::browser
