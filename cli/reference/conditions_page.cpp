// The reference page of conditions, from the catalogue of their functions.

#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "sim/checkers/conditions/condition_table.hpp"

#include <fmt/format.h>

#include <map>

namespace glasslog::cli {
namespace {

constexpr const char* conditions_introduction = R"(# Conditions

A [scenario](scenario-language.md) uses conditions after `when`, `check`, `expect`, `sometimes` and
`eventually`. A condition is one or more comparisons, joined by `and`:

```
when     log-end(orders-0) >= 100 and isr(orders-0) == 3
         let L = leader(orders-0)
         crash L
expect   lost(p1) == 0 and leader(orders-0) not in {none, L}
```

A comparison has one of `==`, `!=`, `<`, `<=`, `>` and `>=` between two terms. A term is a number, a
node, the name of a `let`, `none` (which is -1), or a call of a function on this page. `in {…}` and
`not in {…}` compare a term with several others.

The values of a partition are the latest ones in the trace. While it has no leader, they are those
of its last leader. A client of ZooKeeper is a load with a session, or a broker in ZooKeeper mode,
and its counts include all its restarts.

)";

std::string condition_value(const sim::ConditionRow& row) {
    std::string out(row.about);
    if (row.function.yields == sim::Yields::node) out += " A step can use it as a node.";
    if (row.function.yields == sim::Yields::isr)
        out += " Compared with a set, as in `== {b1, b2}`, it stands for exactly these brokers.";
    return out;
}

}  // namespace

std::string conditions_page() {
    std::map<sim::Subject, std::vector<std::vector<std::string>>> tables;
    for (const sim::ConditionRow& row : sim::condition_rows()) {
        auto& table = tables[row.function.subject];
        if (table.empty()) table.push_back({"Function", "Value"});
        table.push_back({markdown::code(row.function.name), condition_value(row)});
    }
    std::string page = conditions_introduction;
    for (const auto& [subject, table] : tables)
        page += fmt::format("## Functions of {}\n\n{}",
                            sim::subject_text(subject),
                            markdown::table(table));
    page.pop_back();  // the empty line after the last table
    return page;
}

}  // namespace glasslog::cli
