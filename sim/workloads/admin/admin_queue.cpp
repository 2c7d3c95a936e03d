#include "sim/workloads/admin/admin_queue.hpp"

#include "core/base/clear_in_order.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr Duration errand_patience = Duration::seconds(10);
constexpr Duration undoing_patience = Duration::seconds(120);
constexpr Duration errand_pause_min = Duration::milliseconds(25);
constexpr Duration errand_pause_max = Duration::milliseconds(500);

// Besides the errors that Kafka calls retriable, an operator waits for members to leave, and tries
// another broker if one may have had outdated feature levels.
bool is_worth_repeating(const client::ClientError& error) {
    using enum protocol::WireError;
    return client::is_retriable(error) || error.code == non_empty_group ||
           error.code == group_deletion_failed || error.code == unknown_member_id ||
           error.code == group_subscribed_to_topic || error.code == invalid_update_version;
}

}  // namespace

AdminQueue::~AdminQueue() {
    clear_in_order(open_);
}

void AdminQueue::push(AdminOrder order) {
    if (order.step.kind->is_hindrance && order.step.kind->operation != AdminOperation::feature) {
        AdminStep release = order.step;
        release.number.reset();
        releases_.emplace(print_admin_step(release), AdminOrder{release});
    }
    if (order.step.kind->operation == AdminOperation::drain) {
        const AdminStep release{&kind_of(AdminOperation::uncordon), order.step.subject};
        releases_.emplace(print_admin_step(release), AdminOrder{release, order.node});
    }
    add(std::move(order), errand_patience);
}

// A broker forwards a request although its client has gone, so a hindrance that is on its way could
// arrive after its undoing. Its attempt therefore runs to the end, and the undoing waits behind it.
void AdminQueue::finish() {
    context_.is_finished = true;
    std::erase_if(open_, [this](const auto& one) {
        const AdminStep& step = one.second.order.step;
        const bool is_undone = step.kind->operation != AdminOperation::feature ||
                               context_.highest_levels.contains(step.subject);
        return step.kind->is_hindrance && !(is_undone && one.second.attempt != nullptr);
    });
    for (auto& [id, errand] : open_) {
        errand.deadline = runtime_.clock.now();
        if (errand.attempt) errand.attempt->interrupt();
    }
    begin_ready_ones();
    for (const auto& [text, release] : std::exchange(releases_, {}))
        add(release, undoing_patience);
    for (const auto& [feature, level] : context_.highest_levels) {
        add({{.kind = &kind_of(AdminOperation::feature), .subject = feature, .number = level}},
            undoing_patience);
    }
}

void AdminQueue::add(AdminOrder order, Duration patience) {
    open_.emplace(++last_id_, Errand{std::move(order), runtime_.clock.now() + patience, {}});
    begin_ready_ones();
}

void AdminQueue::begin_ready_ones() {
    std::set<std::string> busy;
    for (auto& entry : open_) {
        Errand& errand = entry.second;
        const AdminStep& step = errand.order.step;
        const bool is_first = busy.insert(step.subject.empty() ? step.topic : step.subject).second;
        if (!is_first || errand.pause != Duration()) continue;
        errand.pause = errand_pause_min;
        errand.timer =
            runtime_.executor.at(runtime_.clock.now(), [this, id = entry.first] { attempt(id); });
    }
}

void AdminQueue::attempt(std::uint64_t id) {
    Errand& errand = open_.at(id);
    // The quorum would otherwise count on a controller that a later step is about to shut down.
    const std::vector<Machines::Broker> staying = machines_.staying_controllers();
    if (errand.order.step.kind->operation == AdminOperation::add_voter &&
        std::ranges::count(staying, errand.order.node, &Machines::Broker::node) == 0)
        return end(id, trace::LogLevel::warning, "it is not a controller that stays");
    std::vector<Machines::Broker> brokers = machines_.brokers();
    if (errand.order.step.kind->operation == AdminOperation::uncordon &&
        std::ranges::count(brokers, errand.order.node, &Machines::Broker::node) == 0)
        return end(id, trace::LogLevel::warning, "it is not a broker that stays");
    if (std::ranges::any_of(brokers, &Machines::Broker::is_running))
        std::erase_if(brokers, [](const Machines::Broker& broker) { return !broker.is_running; });
    errand.attempt = std::make_unique<AdminAttempt>(
        runtime_,
        brokers[attempt_count_++ % brokers.size()].endpoint,
        errand.order,
        context_,
        [this, id](const AdminAttempt::Result& result) { see(id, result); });
}

// The attempt is still on the stack, so a timer replaces or removes it.
void AdminQueue::see(std::uint64_t id, const AdminAttempt::Result& result) {
    Errand& errand = open_.at(id);
    const Instant now = runtime_.clock.now();
    if (!result && is_worth_repeating(result.error()) && now < errand.deadline) {
        errand.timer = runtime_.executor.at(now + errand.pause, [this, id] { attempt(id); });
        errand.pause = std::min(errand.pause * 2, errand_pause_max);
        return;
    }
    if (!result) return end(id, trace::LogLevel::warning, result.error().text());
    end(id, trace::LogLevel::info, "done");
}

void AdminQueue::end(std::uint64_t id, trace::LogLevel level, const std::string& outcome) {
    Errand& errand = open_.at(id);
    const std::string text = print_admin_step(errand.order.step) + ": " + outcome;
    trace::log(runtime_.trace, level, "operator", text);
    errand.timer = runtime_.executor.at(runtime_.clock.now(), [this, id] {
        open_.erase(id);
        begin_ready_ones();
    });
}

}  // namespace glasslog::sim
