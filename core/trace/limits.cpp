#include "core/trace/limits.hpp"

#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <iterator>

namespace glasslog::trace {
namespace {

constexpr Duration limit_quiet_time = Duration::seconds(600);

struct LimitText {
    std::string_view name;
    std::string_view counted;
    std::string_view effect;
    std::string_view advice;
};

// In the order of Limit.
constexpr LimitText limit_texts[] = {
    {"connections",
     "connections of a reactor",
     "new connections are closed",
     "set max.connections.per.ip, or raise max.connections"},
    {"request-memory",
     "bytes for the requests and responses of a reactor",
     "requests wait",
     "set quotas, or raise queued.max.request.bytes"},
    {"group-memory",
     "bytes for groups",
     "new groups, members and offsets are refused",
     "delete unused groups, or raise glasslog.groups.memory.bytes"},
    {"transaction-memory",
     "bytes for the transactional ids of a partition",
     "idle transactional ids expire early, or new ones are refused",
     "reuse transactional ids, or raise glasslog.transactions.memory.bytes"},
    {"producers",
     "places for the active producers of a partition",
     "new producers must retry",
     "reuse producers, or raise glasslog.partition.producers.max"},
    {"fetch-sessions",
     "fetch sessions of a reactor",
     "consumers must send full requests",
     "raise max.incremental.fetch.session.cache.slots"},
    {"share-sessions",
     "share sessions",
     "new members of share groups must retry",
     "raise group.share.max.share.sessions"},
    {"share-state",
     "bytes for the progress of share groups in a partition",
     "share groups get no further partitions",
     "delete unused groups, or raise glasslog.groups.memory.bytes"}};
static_assert(std::size(limit_texts) == runtime::limit_count);

const LimitText& limit_text(Limit limit) {
    return limit_texts[static_cast<std::size_t>(limit)];
}

bool take_turn(const runtime::Runtime& runtime, Instant& next) {
    const Instant now = runtime.clock.now();
    if (now < next) return false;
    next = now + limit_quiet_time;
    return true;
}

}  // namespace

std::string_view limit_name(Limit limit) {
    return limit_text(limit).name;
}

void note_use(const runtime::Runtime& runtime, Limit limit, LimitUse use) {
    if (!use.is_near() || !take_turn(runtime, runtime.trace.limit_record(limit).next_warning_at))
        return;
    const LimitText& text = limit_text(limit);
    log(runtime.trace,
        LogLevel::warning,
        "limits",
        fmt::format("{} of the {} {} are in use; at the limit, {}; {}",
                    use.used,
                    use.max,
                    text.counted,
                    text.effect,
                    text.advice));
}

void note_hit(const runtime::Runtime& runtime, Limit limit, std::string_view tenant) {
    runtime::LimitRecord& record = runtime.trace.limit_record(limit);
    record.hits.add(runtime.clock.now());
    if (!take_turn(runtime, record.next_report_at)) return;
    const LimitText& text = limit_text(limit);
    log(runtime.trace,
        LogLevel::warning,
        "limits",
        fmt::format("the {} are used up, so {}{}; {}",
                    text.counted,
                    text.effect,
                    tenant.empty() ? "" : fmt::format(" for {:?}", tenant.substr(0, 300)),
                    text.advice));
}

}  // namespace glasslog::trace
