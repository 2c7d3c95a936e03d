// The reference page of the rare paths, from their catalogue.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "core/runtime/rare_paths.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr const char* rare_paths_introduction = R"(# Rare paths

Some legal behaviour needs a large or old cluster: a snapshot, a full queue, a log that takes long
to load. The [fault](faults.md) `rare-path` forces it in a small one. Every property must still
hold.

```
at 0s    rare-path early-snapshot every 3
chaos    at 0s rare-path some every 5 for 10s
chaos    from 1s to 9s { rare-path 1/s ..3s } on servers at-most 3
```

The first line switches on one path, and the second a quarter of them, which the seed chooses. The
third draws a path and its frequency for each fault. `all` switches on every path.

With `every N`, the column *Taken* says how many of the visits take the path. A forced pause or
period lasts at most 300 ms, and a timer that is already running is not shortened. When a fault
takes a path for the first time, the trace has a log line with its name.

)";

std::string share_of_visits(std::uint32_t rarity) {
    if (rarity == 0) return "all";
    return rarity == 1 ? "1 in N" : fmt::format("1 in {} N", rarity);
}

}  // namespace

std::string rare_paths_page() {
    std::vector<std::vector<std::string>> rows{{"Path", "Area", "Meaning", "Taken"}};
    for (const runtime::RarePathKind& kind : runtime::rare_paths()) {
        rows.push_back({markdown::code(kind.name),
                        std::string(kind.area),
                        std::string(kind.about),
                        share_of_visits(kind.rarity)});
    }
    return rare_paths_introduction + markdown::table(rows);
}

}  // namespace glasslog::cli
