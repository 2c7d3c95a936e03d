#pragma once

// TransactionService: the transaction coordinators of one reactor, one for each partition of
// __transaction_state that the reactor leads. A new leader reads the whole partition, and then
// sends the markers of all transactions that are decided but not complete.

#include "core/base/unique_function.hpp"
#include "core/coordinator/hosts.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
#include "core/coordinator/transaction/machine/requests.hpp"
#include "core/metadata/image/image.hpp"
#include "core/runtime/runtime.hpp"
#include "core/trace/limits.hpp"

#include <memory>
#include <vector>

namespace glasslog::replication {
class ReplicaManager;
}

namespace glasslog::coordinator {

class MarkerSender;
class TransactionHost;
struct TransactionSurroundings;

class TransactionService {
public:
    // `replicas` belongs to the same reactor, and must outlive the service. Markers are sent to the
    // listener with the name `listener`.
    TransactionService(const runtime::Runtime& runtime,
                       NodeId node,
                       replication::ReplicaManager& replicas,
                       const transaction::Options& options,
                       std::string listener);
    ~TransactionService();

    void apply(metadata::ImagePtr image);

    // Calls `done` once, never from inside this call. Fails with NOT_COORDINATOR unless this
    // reactor leads the partition, and with COORDINATOR_LOAD_IN_PROGRESS while it reads the log,
    // or if the response would be large while many large ones wait.
    void ask(PartitionIndex partition,
             transaction::Request request,
             UniqueFunction<void(transaction::Response)> done);

    // That of the fullest partition.
    trace::LimitUse memory_use() const;

    // Fails all waiting and later requests with NOT_COORDINATOR.
    void stop();

    // Returns nullptr unless the partition is loaded. The state is valid until the next task.
    const transaction::State* state(PartitionIndex partition) const;

    // Those of all loaded partitions.
    std::vector<const transaction::State*> states() const;

private:
    std::unique_ptr<TransactionSurroundings> surroundings_;
    std::unique_ptr<MarkerSender> markers_;
    Hosts<TransactionHost> hosts_;
    std::int64_t copied_bytes_ = 0;  // an estimate for all responses that wait
};

}  // namespace glasslog::coordinator
