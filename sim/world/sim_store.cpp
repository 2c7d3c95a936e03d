#include "sim/world/sim_store.hpp"

#include "core/base/check.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

// The duration of each phase of a call.
constexpr Latency store_latency{
    Duration::milliseconds(2), Duration::milliseconds(10), Shape::exponential};

// After it, a call without a response fails. A failed call can take effect up to this much later.
constexpr Duration store_timeout = Duration::seconds(1);

Unexpected<IoError> store_error(IoCode code, const std::string& key) {
    return Unexpected{IoError{code, key, 0, ""}};
}

}  // namespace

// A get has a range, a put has a content, and a remove has neither.
struct SimStore::Call {
    runtime::Executor* executor;
    std::string key;
    std::optional<runtime::ByteRange> range;
    std::optional<Bytes> content;
    runtime::IoDone<Bytes> done;
};

class SimStore::Client final : public runtime::ObjectStore {
public:
    Client(SimStore& store, const runtime::Runtime& reactor)
        : store_(store), executor_(reactor.executor), disk_(reactor.disk) {}

    void put(const std::string& key,
             runtime::ObjectContent content,
             runtime::IoDone<void> done) override {
        Call call = change(key, std::move(done));
        if (const auto* const file = std::get_if<runtime::LocalFile>(&content))
            return upload(file->path, std::move(call));
        call.content = std::get<Bytes>(std::move(content));
        store_.send(std::move(call));
    }

    void get(const std::string& key,
             runtime::ByteRange range,
             runtime::IoDone<Bytes> done) override {
        CHECK(range.max_bytes > 0);
        store_.send({&executor_, key, range, {}, std::move(done)});
    }

    void remove(const std::string& key, runtime::IoDone<void> done) override {
        store_.send(change(key, std::move(done)));
    }

    // It meets the delays and faults of a get for an object that does not exist.
    void list(const std::string& folder, runtime::IoDone<runtime::ObjectNames> done) override {
        get(folder,
            {0, 1},
            [this, folder, done = std::move(done)](const Expected<Bytes, IoError>& got) mutable {
                if (!got && got.error().code != IoCode::not_found)
                    return done(Unexpected{got.error()});
                done(store_.visible_names(folder));
            });
    }

private:
    using Opened = Expected<std::unique_ptr<runtime::File>, IoError>;

    Call change(const std::string& key, runtime::IoDone<void> done) {
        auto finish = [done = std::move(done)](Expected<Bytes, IoError> result) mutable {
            if (!result) return done(Unexpected{result.error()});
            done({});
        };
        return {&executor_, key, {}, {}, std::move(finish)};
    }

    void upload(const std::string& path, Call call) {
        disk_.open(path,
                   runtime::OpenMode::read,
                   [this, call = std::move(call)](Opened opened) mutable {
                       if (!opened) return call.done(Unexpected{opened.error()});
                       read(*files_.emplace_back(*std::move(opened)), std::move(call));
                   });
    }

    void read(runtime::File& file, Call call) {
        file.read_at(0,
                     static_cast<std::size_t>(file.size()),
                     [this, &file, call = std::move(call)](Expected<Bytes, IoError> bytes) mutable {
                         std::erase_if(files_, [&](const auto& one) { return one.get() == &file; });
                         if (!bytes) return call.done(std::move(bytes));
                         call.content = *std::move(bytes);
                         store_.send(std::move(call));
                     });
    }

    SimStore& store_;
    runtime::Executor& executor_;
    runtime::Disk& disk_;
    std::vector<std::unique_ptr<runtime::File>> files_;  // the files that are being read
};

SimStore::SimStore(Engine& engine) : engine_(engine) {
    lane_.key = KeyedRandom::key_of("store-order", no_node, "");
}

SimStore::~SimStore() = default;

runtime::ObjectStore& SimStore::attach(const runtime::Runtime& reactor) {
    return *clients_.emplace_back(std::make_unique<Client>(*this, reactor));
}

runtime::ObjectNames SimStore::visible_names(const std::string& folder) const {
    std::map<std::string, bool> is_visible;
    for (const auto& [key, content] : objects_)
        is_visible[key] = true;
    for (const auto& [key, stale] : stale_) {
        if (stale.until > engine_.now()) is_visible[key] = stale.content.has_value();
    }
    std::set<std::string> names;
    for (const auto& [key, shows] : is_visible) {
        const std::string home = key.substr(0, key.find('/'));
        if (shows && folder.empty()) names.insert(home);
        if (shows && folder == home) names.insert(key.substr(home.size() + 1));
    }
    return {names.begin(), names.end()};
}

// The executor of a process that has ended runs nothing.
void SimStore::send(Call call) {
    after(store_latency.sample(draw()), [this, call = std::move(call)]() mutable {
        runtime::Executor& executor = *call.executor;
        executor.post([this, call = std::move(call)]() mutable {
            Duration delay = store_latency.sample(draw());
            if (ActiveFault* const slow = find<SlowStore>()) {
                ++slow->effects;
                delay = delay + std::get<SlowStore>(slow->fault).extra;
            }
            after(delay, [this, call = std::move(call)]() mutable { receive(std::move(call)); });
        });
    });
}

void SimStore::receive(Call call) {
    const std::string key = call.key;
    if (ActiveFault* const dead = find<DeadStore>()) {
        ++dead->effects;
        if (below(draw(), 2) == 0)
            return answer(std::move(call), {}, store_error(IoCode::refused, key));
        return answer(std::move(call), store_timeout, store_error(IoCode::timed_out, key));
    }
    ActiveFault* const flaky = find<FlakyStore>();
    if (flaky == nullptr || below(draw(), std::get<FlakyStore>(flaky->fault).every) != 0) {
        Expected<Bytes, IoError> result = execute(call);
        return answer(std::move(call), {}, std::move(result));
    }
    ++flaky->effects;
    // A third each: without effect, with effect now, with effect later.
    if (const std::uint64_t fate = below(draw(), 3); fate > 0 && !call.range) {
        after(fate == 1 ? Duration() : Latency{{}, store_timeout}.sample(draw()),
              [this, late = Call{nullptr, key, {}, call.content, {}}] {
                  ignore(execute(late), "the caller has an error");
              });
    }
    answer(std::move(call), {}, store_error(IoCode::failed, key));
}

Expected<Bytes, IoError> SimStore::execute(const Call& call) {
    std::optional<Bytes> seen;
    if (const auto found = objects_.find(call.key); found != objects_.end()) seen = found->second;
    const auto stale = stale_.find(call.key);
    if (stale != stale_.end() && stale->second.until > engine_.now()) seen = stale->second.content;
    if (call.range) {
        if (!seen) return store_error(IoCode::not_found, call.key);
        const auto from =
            static_cast<std::size_t>(std::min<std::uint64_t>(call.range->position, seen->size()));
        return seen->slice(from, std::min(call.range->max_bytes, seen->size() - from));
    }
    if (ActiveFault* const fault = find<StaleStore>()) {
        ++fault->effects;
        stale_[call.key] = {engine_.now() + std::get<StaleStore>(fault->fault).delay, seen};
    }
    objects_.erase(call.key);
    if (call.content) objects_.emplace(call.key, *call.content);
    return Bytes();
}

void SimStore::answer(Call call, Duration delay, Expected<Bytes, IoError> result) {
    after(delay, [call = std::move(call), result = std::move(result)]() mutable {
        call.executor->post([done = std::move(call.done), result = std::move(result)]() mutable {
            done(std::move(result));
        });
    });
}

void SimStore::after(Duration delay, runtime::Task task) {
    engine_.plan(engine_.now() + delay, lane_, Owner{}, std::move(task));
}

template <typename F>
ActiveFault* SimStore::find() const {
    for (ActiveFault* const one : faults_) {
        if (!one->is_healed && std::holds_alternative<F>(one->fault)) return one;
    }
    return nullptr;
}

std::uint64_t SimStore::draw() {
    return engine_.random().next("store", no_node, "");
}

}  // namespace glasslog::sim
