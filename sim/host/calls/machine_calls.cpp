// The calls that ask about the machine, its limits and its random numbers.

#include "sim/host/calls/call.hpp"
#include "sim/host/system_files.hpp"

#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t random_bytes_max = 1 << 20;  // for one call

Result describe_system(Call& call) {
    utsname names{"Linux", "", "6.1.0", "#1 SMP", "x86_64", ""};
    call.kernel.launch().name.copy(names.nodename, sizeof names.nodename - 1);
    return call.memory.put(call.word(0), names);
}

Result describe_memory(Call& call) {
    struct sysinfo facts{};
    facts.uptime = call.kernel.time_of(CLOCK_MONOTONIC) / second;
    facts.totalram = facts.freeram = guest_memory_bytes;
    facts.procs = 1;
    facts.mem_unit = 1;
    return call.memory.put(call.word(0), facts);
}

Result draw_random(Call& call) {
    const std::string bytes =
        call.kernel.random_bytes(std::min<Word>(call.word(1), random_bytes_max));
    TRY(call.memory.write(call.word(0), bytes));
    return bytes.size();
}

rlim_t usual_limit(int resource) {
    if (resource == RLIMIT_NOFILE) return descriptors_max;
    return resource == RLIMIT_STACK ? 8 << 20 : resource == RLIMIT_CORE ? 0 : RLIM_INFINITY;
}

// A limit is only remembered. The arguments are those of prlimit(2).
Result change_limit(const Call& call) {
    const int resource = call.integer(1);
    if (resource < 0 || resource >= RLIM_NLIMITS) return fail(EINVAL);
    const rlimit usual{usual_limit(resource), usual_limit(resource)};
    rlimit& limit = call.process.limits.try_emplace(resource, usual).first->second;
    const rlimit before = limit;
    if (call.word(2) != 0) {
        const auto wanted = TRY(call.memory.get<rlimit>(call.word(2)));
        if (resource != RLIMIT_CORE && std::max(wanted.rlim_cur, wanted.rlim_max) > usual.rlim_max)
            return fail(EPERM);
        limit = wanted;
    }
    return call.memory.put(call.word(3), before);
}

Result list_processors(Call& call) {
    TRY(call.memory.put(call.word(2), Word{1}));
    return sizeof(Word);
}

Result name_processor(Call& call) {
    TRY(call.memory.put(call.word(0), 0));
    return call.memory.put(call.word(1), 0);
}

// A guest keeps its user and its group. The call has `Count` ids, of which -1 changes nothing.
template <std::size_t Count, unsigned (*Own)() noexcept>
Result keep_identity(Call& call) {
    for (std::size_t at = 0; at < Count; ++at) {
        if (call.integer(at) != -1 && unsigned(call.word(at)) != Own()) return fail(EPERM);
    }
    return 0;
}

constexpr CallRow machine_rows[]{
    {SYS_uname, describe_system},
    {SYS_sysinfo, describe_memory},
    {SYS_getrandom, draw_random},
    {SYS_prlimit64, [](Call& c) { return change_limit(c); }},
    {SYS_getrlimit, [](Call& c) { return change_limit(c.with({0, c.word(0), 0, c.word(1)})); }},
    {SYS_setrlimit, [](Call& c) { return change_limit(c.with({0, c.word(0), c.word(1)})); }},
    {SYS_getrusage, [](Call& c) -> Result { return c.memory.put(c.word(1), rusage{}); }},
    {SYS_sched_getaffinity, list_processors},
    {SYS_getcpu, name_processor},
    {SYS_sched_getparam, [](Call& c) -> Result { return c.memory.put(c.word(1), 0); }},
    {SYS_setuid, keep_identity<1, ::geteuid>},
    {SYS_setreuid, keep_identity<2, ::geteuid>},
    {SYS_setresuid, keep_identity<3, ::geteuid>},
    {SYS_setgid, keep_identity<1, ::getegid>},
    {SYS_setregid, keep_identity<2, ::getegid>},
    {SYS_setresgid, keep_identity<3, ::getegid>},

    // The seed schedules the threads, and all memory is resident.
    {SYS_sched_setaffinity, always<0>},
    {SYS_sched_getscheduler, always<0>},
    {SYS_sched_setscheduler, always<0>},
    {SYS_sched_setparam, always<0>},
    {SYS_sched_get_priority_min, always<0>},
    {SYS_sched_get_priority_max, always<0>},
    {SYS_setpriority, always<0>},
    {SYS_getpriority, always<20>},
    {SYS_ioprio_set, always<0>},
    {SYS_mlock, always<0>},
    {SYS_mlock2, always<0>},
    {SYS_munlock, always<0>},
    {SYS_mlockall, always<0>},
    {SYS_munlockall, always<0>},

    // Linux can be built without these, so programs do without them.
    {SYS_capget, always_fail<ENOSYS>},
    {SYS_mincore, always_fail<ENOSYS>},
    {SYS_get_mempolicy, always_fail<ENOSYS>},
    {SYS_set_mempolicy, always_fail<ENOSYS>},
    {SYS_mbind, always_fail<ENOSYS>},
    {SYS_pkey_alloc, always_fail<ENOSYS>},
    {SYS_sched_getattr, always_fail<ENOSYS>},
    {SYS_perf_event_open, always_fail<ENOSYS>},
    {SYS_userfaultfd, always_fail<ENOSYS>}};

}  // namespace

std::span<const CallRow> machine_calls() {
    return machine_rows;
}

}  // namespace glasslog::sim::host
