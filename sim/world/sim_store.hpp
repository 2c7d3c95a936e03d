#pragma once

// SimStore: the object store of a simulated cluster (docs/reference/scenario-clusters.md). A call
// has two phases. First it is sent, which ends without effect if the process ends. Then the store
// executes it, whether or not the process still exists.

#include "core/runtime/object_store.hpp"
#include "core/runtime/runtime.hpp"
#include "sim/world/active_fault.hpp"
#include "sim/world/engine.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::sim {

class SimStore {
public:
    explicit SimStore(Engine& engine);
    ~SimStore();

    // A client for one reactor of one process. It is valid as long as the store.
    runtime::ObjectStore& attach(const runtime::Runtime& reactor);

    // The fault applies until it is marked as healed.
    void inject(ActiveFault& fault) { faults_.push_back(&fault); }

    // The objects by key, including those that a get does not find yet.
    const std::map<std::string, Bytes>& objects() const { return objects_; }

private:
    class Client;
    struct Call;

    // What a get returns until then, in place of the truth.
    struct Stale {
        Instant until;
        std::optional<Bytes> content;
    };

    runtime::ObjectNames visible_names(const std::string& folder) const;
    void send(Call call);
    void receive(Call call);
    Expected<Bytes, IoError> execute(const Call& call);
    void answer(Call call, Duration delay, Expected<Bytes, IoError> result);
    void after(Duration delay, runtime::Task task);
    template <typename F>
    ActiveFault* find() const;
    std::uint64_t draw();

    Engine& engine_;
    Lane lane_;
    std::map<std::string, Bytes> objects_;
    std::map<std::string, Stale> stale_;
    std::vector<ActiveFault*> faults_;
    std::vector<std::unique_ptr<Client>> clients_;
};

}  // namespace glasslog::sim
