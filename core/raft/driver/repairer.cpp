#include "core/raft/driver/repairer.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

bool is_for_repair(const FetchRequest& request) {
    return request.replica.id == debugging_replica && request.epoch == LeaderEpoch(0);
}

Repairer::Repairer(const runtime::Runtime& runtime,
                   MetadataLog& log,
                   const WireContext& context,
                   const Options& options)
    : runtime_(runtime),
      log_(log),
      context_(context),
      timeout_(options.timing.request_timeout),
      clients_(runtime, options.self.id, {timeout_, options.timing.retry_backoff}) {}

void Repairer::run(std::vector<runtime::Endpoint> peers,
                   UniqueFunction<void(RepairFindings)> done) {
    gate_.close();  // a truncation can end a repair while its request is outstanding
    peers_ = std::move(peers);
    findings_ = {};
    tried_count_ = 0;
    auto ended = gate_.wrap([this, done = std::move(done)](const auto& outcome) mutable {
        findings_.is_repaired = outcome.has_value();
        done(findings_);
    });
    if (!log_.damage()) return ask(unknown_end, std::move(ended));
    auto source = [this](Offset from, std::uint32_t attempt, runtime::IoDone<Bytes> got) {
        tried_count_ = attempt == 0 ? 0 : tried_count_ + 1;
        if (attempt > 0) ++current_;
        ask(from, std::move(got));
    };
    log_.repair(gate_.wrap(source), std::move(ended));
}

void Repairer::ask(Offset from, runtime::IoDone<Bytes> done) {
    if (tried_count_ >= peers_.size()) {
        return runtime_.executor.post(gate_.wrap([this, done = std::move(done)]() mutable {
            done(Unexpected{IoError{.code = IoCode::not_found,
                                    .subject = log_.path(),
                                    .detail = "no other node has sent the damaged records"}});
        }));
    }
    current_ %= peers_.size();
    const Uuid directory = directory_at(peers_[current_]);
    const FetchRequest request{.epoch = LeaderEpoch(0),
                               .replica = {debugging_replica, directory},
                               .offset = from,
                               .last_fetched_epoch = LeaderEpoch(0)};
    auto answered =
        [this, from, directory, done = std::move(done)](
            Expected<rpc::Answered<protocol::FetchResponse>, rpc::RpcError> got) mutable {
            Bytes batches = got ? take(got->response, directory) : Bytes();
            if (!batches.empty()) return done(std::move(batches));
            ++tried_count_;
            ++current_;
            ask(from, std::move(done));
        };
    clients_.client(NodeId(static_cast<std::int32_t>(current_)), Lane::fetches, peers_[current_])
        .send<protocol::FetchResponse>(to_wire(request, context_),
                                       {.timeout = timeout_},
                                       gate_.wrap(std::move(answered)));
}

// Returns zero unless the log is being opened, and one of its voters has this address.
Uuid Repairer::directory_at(const runtime::Endpoint& peer) const {
    if (!log_.stall()) return {};
    for (const Voter& voter : log_.known_voters().voters.all()) {
        const Endpoint* const at = choose_endpoint(voter.endpoints, context_.listener);
        if (at != nullptr && runtime::Endpoint{at->host, at->port} == peer)
            return voter.voter_directory_id;
    }
    return {};
}

Bytes Repairer::take(const protocol::FetchResponse& response, const Uuid& directory) {
    auto received = from_wire(response, context_);
    if (!received) return {};
    const auto& head = std::get<FetchResponse>(received->response);
    if (head.error == WireError::fenced_leader_epoch) findings_.has_met_kafka = true;
    if (head.error != WireError::none) return {};
    if (head.diverging) {
        const bool leads = head.view.leader != no_node;
        const LogTail tail{head.diverging->epoch, leads ? unknown_end : head.diverging->end};
        findings_.best = std::max(tail, findings_.best.value_or(tail));
        // A leader answers whichever voter was meant, even if it has been deposed. The scenario
        // `deposed-leader-speaks-for-a-voter` shows the records that counting it would lose.
        if (!leads && !directory.is_zero()) findings_.undamaged.insert(directory);
    }
    Payload batches;
    for (Bytes& batch : received->bytes)
        batches.append(std::move(batch));
    return batches.flatten();
}

void Repairer::close() {
    gate_.close();
    clients_.close();
}

}  // namespace glasslog::raft
