// The reference page of the faults, from their catalogue.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/faults/file_kinds.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace glasslog::cli {
namespace {

using sim::FaultKind;
using sim::FaultPart;

constexpr const char* faults_introduction = R"(# Faults

A fault is a step of a [scenario](scenario-language.md). Every fault accepts `for TIME`, after which
it ends, and `as NAME`, so that a later step `heal NAME` can end it:

```
at 1s    cut b1 | others as split
         crash b2 for 500ms
at 3s    heal split
```

The column *End* says what happens then. A fault that is *healed* stops acting. After a *restart*
the process runs again, unless another step has started it already. The remaining faults are over at
once, or are permanent. At the end of a run, all faults are healed and all servers are started.

The simulator counts how often each fault had an effect, such as a lost packet, a slow operation or
a wrong clock reading. If a step never had one, the run has not tested it: it is *inconclusive*,
and exits with 4. This check leaves out `stop`, `resume`, and the faults of whole servers and of
security.

The column *In chaos* says whether a `chaos` line can choose the fault, and with which arguments
unless the line says `varied`.
*Real* marks the faults that `glasslog up --scenario` also plays on real processes.

A NODE is a name, such as `b1` or `p1`, the name of a `let`, or a role at the time of the step:
`controller`, `follower`, `ensemble-leader`, `ensemble-follower`, or a
[function](conditions.md) that yields a node, such as `leader(orders-0)`. If no node has the role,
the scenario fails. `followers(orders-0)` injects one fault for each follower. A SERVER is a node
that is a broker, a controller or a ZooKeeper server. A PEER is a node, or `others` for all other
nodes, including controllers and clients.

)";

constexpr const char* crash_models_section = R"(## Crash models

A MODEL decides which unsynced data survives a power loss, for example `lose-unsynced+tear`. Synced
data survives under every model, and a rename happens as a whole or not at all.

| Word | Unsynced writes |
| --- | --- |
| `keep` | They survive. |
| `lose-unsynced` | They are lost. |
| `lose-suffix` | They survive up to a random write. |
| `lose-subset` | Each page of 4 KiB survives or not. A lost page reads as zeros. |
| `lose-mixed` | Each file has one of these fates. |
| `+tear`, `+tear-4096` | The first lost write survives up to a boundary of 512 or 4096 bytes. |

The same fate applies to files that were created, renamed or removed since the last sync of their
directory, unless you add another one after `+names-`, as in `lose-unsynced+names-keep`.
)";

struct FaultSection {
    FaultPart part;
    const char* title;
    const char* text;
};

constexpr FaultSection fault_sections[]{
    {FaultPart::process, "Processes", "These faults strike servers and clients alike."},
    {FaultPart::network,
     "Network",
     "If several faults affect a packet, a drop overrides a hold, a hold overrides delays, and "
     "delays add up. Connections of a node to itself never fail."},
    {FaultPart::disk,
     "Disks",
     "A PATH begins with a log directory: `data`, `data2` and so on. Segments are named by their "
     "first offset, as in Kafka. A broker syncs a log every `flush.messages` records and when a "
     "new segment begins. It reads a log in the recovery after a crash, and when a consumer needs "
     "records that have left its memory.\n\n"
     "A broker whose disk is dead, or whose sync has failed, stops and reports the error in the "
     "trace. That alone does not fail the run, and `restart` starts it again. On a full disk or "
     "without file descriptors, a partition that cannot write is refused or goes offline, and "
     "returns by itself."},
    {FaultPart::server, "Whole servers", "These are things that operators do, or get wrong."},
    {FaultPart::clock, "Clocks", "Each node has a monotonic clock and a wall clock."},
    {FaultPart::store,
     "Object store",
     "These faults affect all brokers. In a `chaos` line the targets only limit how many of them "
     "last at a time, so give them a line of their own."},
    {FaultPart::security,
     "Security",
     "These faults need a `security` line. Use `expect` or `sometimes` to show that they had an "
     "effect. At the end of a run the attackers leave and certificates are renewed, but the ACLs "
     "stay."},
    {FaultPart::code,
     "Rare paths",
     "This fault breaks nothing. It makes the nodes choose what they seldom would."}};

std::string placeholder_of(const sim::FaultParameter& parameter) {
    using enum sim::FaultParameter::Type;
    constexpr std::size_t listed_words_max = 3;
    const sim::FaultParameter::Type type = parameter.type;
    if (type == word) {
        const std::vector<std::string> words = parameter.words();
        return words.size() > listed_words_max ? "WORD" : fmt::format("{}", fmt::join(words, "|"));
    }
    if (type == time || type == signed_time) return "TIME";
    if (type == path) return "PATH";
    if (type == file) return "FILE";
    if (type == directory) return "DIRECTORY";
    if (type == release) return "RELEASE";
    return type == crash_model ? "MODEL" : "N";
}

std::string fault_syntax(const FaultKind& kind) {
    const char* const first = kind.nodes == sim::FaultNodes::server ? "SERVER" : "NODE";
    const std::string nodes[]{kind.others == sim::OthersAllowed::either ? "PEER" : first,
                              kind.others == sim::OthersAllowed::never ? "NODE" : "PEER"};
    std::string out = sim::fault_step_text(kind, nodes, {});
    for (const sim::FaultParameter& parameter : kind.parameters) {
        if (parameter.type == sim::FaultParameter::Type::absent) break;
        const std::string words = fmt::format("{}{}{}{}{}",
                                              parameter.keyword,
                                              parameter.keyword.empty() ? "" : " ",
                                              parameter.prefix,
                                              placeholder_of(parameter),
                                              parameter.suffix);
        out += parameter.is_optional ? " [" + words + "]" : " " + words;
    }
    return out;
}

std::string fault_meaning(const FaultKind& kind) {
    std::string out(kind.about);
    if (kind.security == sim::SecurityNeed::tls) out += " It needs `security tls`.";
    if (kind.security == sim::SecurityNeed::acls) out += " It needs `acls` in the `security` line.";
    if (!kind.alias.empty()) out += fmt::format(" It can also be written `{}`.", kind.alias);
    return out + " Example: " + markdown::code(kind.example);
}

std::string fault_ending(const FaultKind& kind) {
    if (kind.ends_by == sim::FaultEnding::nothing) return "";
    const std::string how = kind.ends_by == sim::FaultEnding::healing ? "healed" : "restart";
    if (kind.lasts == Duration()) return how;
    return how + ", by default after " + sim::duration_text(kind.lasts);
}

std::string fault_in_chaos(const FaultKind& kind) {
    if (kind.in_chaos == nullptr) return "no";
    std::string out = "yes";
    if (!kind.keyword.empty()) out += ", as " + markdown::code(kind.name);
    if (kind.is_always_varied()) {
        out += ", with random arguments";
    } else if (*kind.in_chaos != '\0') {
        out += ", with " + markdown::code(kind.in_chaos);
    }
    if (kind.needs_restart()) out += "; ends with a restart";
    return out;
}

std::string file_kinds_text() {
    std::vector<std::string> names;
    for (const sim::FileKind& kind : sim::file_kinds())
        names.push_back(markdown::code(kind.name));
    return fmt::format(
        "A FILE is a path or one of these kinds: {}. A kind can name a partition, as in "
        "`segment(orders-0)`. The seed chooses the file and the numbers that are left out. Damage "
        "has an effect when the server reads the place, or looks for what is gone.\n\n",
        fmt::join(names, ", "));
}

}  // namespace

std::string faults_page() {
    std::string page = faults_introduction;
    for (const FaultSection& section : fault_sections) {
        std::vector<std::vector<std::string>> rows{{"Step", "Meaning", "End", "In chaos", "Real"}};
        for (const FaultKind& kind : sim::fault_kinds()) {
            if (kind.part != section.part) continue;
            rows.push_back({markdown::code(fault_syntax(kind)),
                            fault_meaning(kind),
                            fault_ending(kind),
                            fault_in_chaos(kind),
                            kind.real == sim::RealFault::none ? "" : "yes"});
        }
        page +=
            fmt::format("## {}\n\n{}\n\n{}", section.title, section.text, markdown::table(rows));
        if (section.part == FaultPart::disk) page += file_kinds_text();
    }
    return page + crash_models_section;
}

}  // namespace glasslog::cli
