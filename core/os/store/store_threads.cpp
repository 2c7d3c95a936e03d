#include "core/os/store/store_threads.hpp"

#include "core/os/disk/worker_pool.hpp"
#include "core/runtime/gate.hpp"

#include <atomic>
#include <chrono>
#include <map>

namespace glasslog::os {
namespace {

// Only a get returns bytes.
using StoreResult = Expected<Bytes, IoError>;

StoreResult without_bytes(Expected<void, IoError> result) {
    if (!result) return Unexpected{std::move(result.error())};
    return Bytes();
}

runtime::IoDone<Bytes> ignoring_bytes(runtime::IoDone<void> done) {
    return [done = std::move(done)](StoreResult result) mutable {
        if (!result) return done(Unexpected{std::move(result.error())});
        done({});
    };
}

}  // namespace

struct StoreThreads::Call final : StoreProgress {
    using Work = UniqueFunction<StoreResult(BlockingStore&, StoreProgress&)>;

    void advance() override {
        ++step_count;
        ++*lane_step_count;
    }

    bool is_cancelled() const override { return is_abandoned; }

    // Changes while the call has progress.
    std::uint64_t mark() const {
        return step_count > 0 ? step_count * 2 + 1 : *lane_step_count * 2;
    }

    ReactorId reactor;
    Work work;
    UniqueFunction<void(StoreResult)> finish;  // runs on the reactor
    std::atomic<std::uint64_t>* lane_step_count = nullptr;
    std::atomic<std::uint64_t> step_count = 0;  // 0 while it waits for a thread
    std::atomic<bool> is_abandoned = false;
};

struct StoreThreads::Shared {
    // The reads, or the writes.
    struct Lane {
        std::condition_variable changed;
        std::deque<std::shared_ptr<Call>> waiting;
        std::atomic<std::uint64_t> step_count = 0;
    };

    // False if too many calls wait.
    bool submit(Lane& lane, std::shared_ptr<Call> call) {
        const std::lock_guard guard(mutex);
        // If all threads hang, nothing else removes the calls that have timed out.
        while (!lane.waiting.empty() && lane.waiting.front()->is_cancelled())
            lane.waiting.pop_front();
        if (lane.waiting.size() >= options.call_count_max) return false;
        lane.waiting.push_back(std::move(call));
        lane.changed.notify_one();
        return true;
    }

    void serve(Lane& lane) {
        std::unique_lock lock(mutex);
        while (true) {
            lane.changed.wait(lock, [&] { return node == nullptr || !lane.waiting.empty(); });
            if (node == nullptr) break;
            const std::shared_ptr<Call> call = std::move(lane.waiting.front());
            lane.waiting.pop_front();
            if (call->is_cancelled()) continue;
            lock.unlock();
            call->advance();
            StoreResult result = call->work(*store, *call);
            lock.lock();
            if (node == nullptr) break;
            node->post_from_outside(call->reactor, [call, result = std::move(result)]() mutable {
                call->finish(std::move(result));
            });
        }
        ++ended_count;
        ended.notify_one();
    }

    std::shared_ptr<BlockingStore> store;
    StoreThreadOptions options;
    std::vector<std::thread> threads;

    std::mutex mutex;        // guards what follows
    OsNode* node = nullptr;  // null after the stop
    Lane reads;
    Lane writes;
    std::size_t ended_count = 0;  // threads that have ended
    std::condition_variable ended;
};

class StoreThreads::ReactorStore final : public runtime::ObjectStore {
public:
    ReactorStore(const runtime::Runtime& runtime, Shared& shared)
        : runtime_(runtime), shared_(shared) {}

    ~ReactorStore() override {
        for (auto& [id, pending] : pending_)
            pending.call->is_abandoned = true;
    }

    void put(const std::string& key,
             runtime::ObjectContent content,
             runtime::IoDone<void> done) override {
        auto work = [key, content = std::move(content)](BlockingStore& store,
                                                        StoreProgress& progress) {
            return without_bytes(store.put(key, content, progress));
        };
        start(shared_.writes, key, std::move(work), ignoring_bytes(std::move(done)));
    }

    void get(const std::string& key,
             runtime::ByteRange range,
             runtime::IoDone<Bytes> done) override {
        auto work = [key, range](BlockingStore& store, StoreProgress& progress) {
            return store.get(key, range, progress);
        };
        start(shared_.reads, key, std::move(work), std::move(done));
    }

    void remove(const std::string& key, runtime::IoDone<void> done) override {
        auto work = [key](BlockingStore& store, StoreProgress& progress) {
            return without_bytes(store.remove(key, progress));
        };
        start(shared_.writes, key, std::move(work), ignoring_bytes(std::move(done)));
    }

    void list(const std::string& folder, runtime::IoDone<runtime::ObjectNames> done) override {
        const auto names = std::make_shared<runtime::ObjectNames>();
        auto work = [folder, names](BlockingStore& store, StoreProgress& progress) -> StoreResult {
            *names = TRY(store.list(folder, progress));
            return Bytes();
        };
        auto listed = [names, done = std::move(done)](const StoreResult& result) mutable {
            if (!result) return done(Unexpected{result.error()});
            done(std::move(*names));
        };
        start(shared_.reads, folder, std::move(work), std::move(listed));
    }

private:
    // The callback never leaves the reactor.
    struct Pending {
        std::shared_ptr<Call> call;
        std::string key;
        runtime::IoDone<Bytes> done;
        runtime::Timer timer;
    };

    void start(Shared::Lane& lane,
               const std::string& key,
               Call::Work work,
               runtime::IoDone<Bytes> done) {
        const std::uint64_t id = ++last_id_;
        const auto call = std::make_shared<Call>();
        call->reactor = runtime_.reactor;
        call->work = std::move(work);
        call->finish = gate_.wrap([this, id](StoreResult result) { end(id, std::move(result)); });
        call->lane_step_count = &lane.step_count;
        pending_.emplace(id, Pending{.call = call, .key = key, .done = std::move(done)});
        watch(id);
        if (shared_.submit(lane, call)) return;
        runtime_.executor.post([call, key] {
            call->finish(
                Unexpected{IoError{IoCode::full, key, 0, "too many calls of the store wait"}});
        });
    }

    void watch(std::uint64_t id) {
        Pending& pending = pending_.at(id);
        const Instant deadline = runtime_.clock.now() + shared_.options.stall_max;
        pending.timer = runtime_.executor.at(deadline, [this, id, mark = pending.call->mark()] {
            const Pending& slow = pending_.at(id);
            if (slow.call->mark() != mark) return watch(id);
            slow.call->is_abandoned = true;
            const std::string detail = fmt::format("the store has not responded for {} ms",
                                                   shared_.options.stall_max.milliseconds());
            end(id, Unexpected{IoError{IoCode::timed_out, slow.key, 0, detail}});
        });
    }

    // The result of a call that has timed out is dropped.
    void end(std::uint64_t id, StoreResult result) {
        auto entry = pending_.extract(id);
        if (entry) entry.mapped().done(std::move(result));
    }

    runtime::Runtime runtime_;
    Shared& shared_;
    std::map<std::uint64_t, Pending> pending_;
    std::uint64_t last_id_ = 0;
    runtime::Gate gate_;
};

StoreThreads::StoreThreads(OsNode& node,
                           std::shared_ptr<BlockingStore> store,
                           StoreThreadOptions options)
    : shared_(std::make_shared<Shared>()) {
    shared_->store = std::move(store);
    shared_->options = options;
    shared_->node = &node;
    for (const runtime::Runtime& runtime : node.runtimes())
        reactors_.push_back(std::make_unique<ReactorStore>(runtime, *shared_));
    for (std::int32_t i = 0; i < options.reader_count + options.writer_count; ++i) {
        Shared::Lane* const lane = i < options.reader_count ? &shared_->reads : &shared_->writes;
        shared_->threads.push_back(
            start_thread([shared = shared_, lane] { shared->serve(*lane); }));
    }
}

StoreThreads::~StoreThreads() {
    reactors_.clear();
    std::unique_lock lock(shared_->mutex);
    shared_->node = nullptr;
    shared_->reads.changed.notify_all();
    shared_->writes.changed.notify_all();
    const bool has_ended = shared_->ended.wait_for(
        lock,
        std::chrono::nanoseconds(shared_->options.stop_wait_max.nanoseconds()),
        [this] { return shared_->ended_count == shared_->threads.size(); });
    lock.unlock();
    for (std::thread& thread : shared_->threads)
        has_ended ? thread.join() : thread.detach();
}

runtime::ObjectStore& StoreThreads::of(ReactorId reactor) {
    return *reactors_.at(static_cast<std::size_t>(reactor.value()));
}

}  // namespace glasslog::os
