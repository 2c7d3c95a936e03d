#include "sim/workloads/admin/misfit_program.hpp"

#include "core/base/clear_in_order.hpp"

#include <utility>

namespace glasslog::sim {

MisfitProgram::MisfitProgram(const runtime::Runtime& runtime, MisfitSetup setup)
    : runtime_(runtime), setup_(std::move(setup)) {}

MisfitProgram::~MisfitProgram() {
    clear_in_order(clients_);
}

void MisfitProgram::later() {
    is_asking_ = false;
    timer_ = runtime_.executor.at(runtime_.clock.now() + setup_.every, [this] {
        if (!is_finished_) ask();
    });
}

void MisfitProgram::ask() {
    const auto target = setup_.find_target(runtime_.random.draw("misfit", "target"));
    if (!target) return later();
    rpc::ClientConfig config{.client_id = setup_.name};
    // What is outdated for one broker can be news to another, to which a wrong host name leads.
    if (target->quorum == nullptr) config.expected = {target->cluster_id, target->node};
    std::unique_ptr<rpc::Client>& client = clients_[target->node];
    if (!client) client = std::make_unique<rpc::Client>(runtime_, target->endpoint, config);
    const auto answered = [this, server = target->endpoint.host](const std::string& accepted) {
        if (!accepted.empty()) setup_.on_accepted(server, accepted);
        later();
    };
    const std::uint64_t random = runtime_.random.draw("misfit", "request");
    is_asking_ = send_misfit_request(*client, *target, random, answered);
    if (!is_asking_) later();
}

}  // namespace glasslog::sim
