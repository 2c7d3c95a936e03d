#include "gui/window/browser/worker.hpp"

#include <chrono>
#include <utility>

namespace glasslog::gui::browser {

Worker::~Worker() {
    {
        const std::lock_guard lock(mutex_);
        is_stopping_ = true;
    }
    cancel();
    changed_.notify_one();
    if (thread_.joinable()) thread_.join();
}

void Worker::start(Job job) {
    CHECK(!is_busy_);
    is_busy_ = true;
    is_cancelled_ = false;
    const std::lock_guard lock(mutex_);
    job_ = std::move(job);
    if (!thread_.joinable()) thread_ = std::thread([this] { run(); });
    changed_.notify_one();
}

void Worker::deliver() {
    Reply reply;
    {
        const std::lock_guard lock(mutex_);
        reply = std::exchange(reply_, {});
        if (std::exchange(is_done_, false)) is_busy_ = false;
    }
    if (reply) reply();
}

void Worker::run() {
    constexpr std::chrono::seconds idle_max(15);  // then the connections are closed
    const auto has_work = [this] { return is_stopping_ || job_; };
    std::optional<Link> link;
    std::unique_lock lock(mutex_);
    while (true) {
        if (!link) changed_.wait(lock, has_work);
        changed_.wait_for(lock, idle_max, has_work);
        if (is_stopping_) return;
        const Job job = std::exchange(job_, {});
        lock.unlock();
        if (job && !link) link.emplace(*this);
        Reply reply = job ? job(*link) : Reply();
        if (job) access_.learn(link->view().brokers());
        // A link that has reached no broker has only the addresses that were known at its start.
        if (!job || is_cancelled_ || link->view().brokers().empty()) link.reset();
        lock.lock();
        if (!job) continue;
        reply_ = std::move(reply);
        is_done_ = true;
    }
}

Link::Link(Worker& worker)
    : worker_(worker), reactor_(worker.access_), admin_(reactor_.runtime(), config()) {}

Result<void> Link::refresh() {
    return wait<void>([this](auto done) { cluster().refresh_all(std::move(done)); });
}

Result<client::PartitionSet> Link::partitions_of(const std::string& topic,
                                                 std::optional<PartitionIndex> only) {
    const auto found = TRY(
        wait<client::TopicView>([&](auto done) { admin_.describe_topic(topic, std::move(done)); }));
    client::PartitionSet partitions;
    for (const auto& [index, partition] : found.partitions) {
        if (only.value_or(index) == index) partitions.insert({topic, index});
    }
    return partitions;
}

Result<void> Link::finish(client::Survey& survey) {
    return wait<void>([&survey](auto done) { survey.wait([done] { done({}); }); });
}

void Link::report(Reply progress) {
    const std::lock_guard lock(worker_.mutex_);
    worker_.reply_ = std::move(progress);
}

}  // namespace glasslog::gui::browser
