#include "sim/language/applicability.hpp"

#include "core/base/check.hpp"
#include "core/base/text/phrase.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/guest_parser.hpp"

#include <algorithm>
#include <variant>

namespace glasslog::sim {
namespace {

template <typename... Works>
bool does_work(const LoadSpec& load) {
    return (std::holds_alternative<Works>(load.work) || ...);
}

template <typename Work>
bool does_session_work(const LoadSpec& load) {
    const auto* const session = std::get_if<SessionLoad>(&load.work);
    return session != nullptr && std::holds_alternative<Work>(session->work);
}

bool is_streams_load(const LoadSpec& load) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    return member != nullptr && member->protocol == MemberProtocol::streams;
}

bool is_transactional_load(const LoadSpec& load) {
    return transactions_of(load) != nullptr || does_work<GuestLoad>(load);
}

bool is_writing_load(const LoadSpec& load) {
    return does_work<ProduceLoad, PipelineLoad, SourceLoad, JobLoad, RegistryLoad, GuestLoad>(
               load) ||
           is_transactional_load(load);
}

bool writes_dead_letters(const LoadSpec& load) {
    const auto* const worker = std::get_if<WorkerLoad>(&load.work);
    return worker != nullptr && !worker->dead_letters.empty();
}

std::optional<Lack> lack_of(Need need, const Scenario& setup) {
    const auto unless = [](bool is_met, std::string_view reason, bool can_be_added = false) {
        return is_met ? std::nullopt : std::optional(Lack{reason, can_be_added});
    };
    const auto has = [&](bool (*fits)(const LoadSpec&)) {
        return std::ranges::any_of(setup.loads, fits);
    };
    switch (need) {
        case Need::nothing:
            return std::nullopt;
        case Need::brokers:
            return unless(!setup.brokers.empty(), tr_later("the cluster has no brokers"));
        case Need::several_brokers:
            return unless(setup.brokers.size() > 1,
                          tr_later("the cluster has no second broker"),
                          true);
        case Need::quorum:
            return unless(!setup.controllers.empty() || setup.is_zookeeper_mode,
                          tr_later("the cluster line has no controllers"));
        case Need::controllers:
            return unless(!setup.controllers.empty(),
                          tr_later("the cluster line has no KRaft controllers"));
        case Need::zookeeper_mode:
            return unless(setup.is_zookeeper_mode,
                          tr_later("the cluster is not in ZooKeeper mode"));
        case Need::ensemble:
            return unless(!setup.ensemble.empty(),
                          tr_later("the cluster has no ZooKeeper ensemble"));
        case Need::tiers:
            return unless(has_store(setup), tr_later("the cluster has no tiered storage"));
        case Need::acls:
            return unless(setup.security.has_acls,
                          tr_later("there is no line such as security sasl acls"));
        case Need::producers:
            return unless(has(is_writing_load), tr_later("no load writes records"), true);
        case Need::consumers:
            return unless(has(does_work<ConsumeLoad, MemberLoad, JobLoad, GuestLoad>),
                          tr_later("no load consumes"),
                          true);
        case Need::groups:
            return unless(has(does_work<MemberLoad, GuestLoad>),
                          tr_later("no load is in a consumer group"),
                          true);
        case Need::streams:
            return unless(has(is_streams_load), tr_later("no load is in a streams group"), true);
        case Need::queues:
            return unless(has(does_work<WorkerLoad>),
                          tr_later("no load is in a share group"),
                          true);
        case Need::dead_letters:
            return unless(has(writes_dead_letters),
                          tr_later("no share group has a dead-letter topic"),
                          true);
        case Need::transactions:
            return unless(has(is_transactional_load), tr_later("no load has transactions"), true);
        case Need::topic_creators:
            return unless(has(does_work<TopicsLoad>), tr_later("no load creates topics"));
        case Need::locks:
            return unless(has(does_session_work<LockWork>), tr_later("no load takes a lock"));
        case Need::watchers:
            return unless(has(does_session_work<WatchWork>), tr_later("no load watches a znode"));
        case Need::guests:
            return unless(has_guests(setup), tr_later("the scenario has no guests"));
        case Need::last_guests:
            return unless(!guest_names(setup, GuestRole::checker).empty(),
                          tr_later("no guest has the option last"));
    }
    UNREACHABLE();
}

}  // namespace

std::optional<Lack> lack_for(const Property& property, const Scenario& setup) {
    if (property.part_of != nullptr) {
        if (const auto lack = lack_for(*property.part_of, setup)) return lack;
    }
    return lack_of(property.needs, setup);
}

}  // namespace glasslog::sim
