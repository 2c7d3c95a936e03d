#include "sim/language/parser/worker_parser.hpp"

#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/scenario.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

std::vector<std::string> worker_words() {
    return {"from",
            "batch",
            "work",
            "poison",
            "fail-every",
            "reject-every",
            "renew-every",
            "dead-letters",
            "request-timeout",
            "needs",
            "later"};
}

Expected<WorkerLoad, InputError> take_worker_load(TokenReader& line, const Scenario& above) {
    WorkerLoad load;
    load.group = TRY(line.take_word(phrase("the name of a share group")));
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of(worker_words()));
        if (word == "from") load.from = TRY(line.take_one_of({"earliest", "latest"}));
        if (word == "batch") load.poll_records_max = TRY(line.take_count(1, poll_records_limit));
        if (word == "work") load.work = TRY(take_load_time(line));
        if (word == "poison") load.poison = TRY(line.take_count(0));
        if (word == "fail-every") load.fail_every = TRY(line.take_count(1));
        if (word == "reject-every") load.reject_every = TRY(line.take_count(1));
        if (word == "renew-every") load.renew_every = TRY(line.take_timeout());
        if (word == "dead-letters")
            load.dead_letters = TRY(line.take_word(phrase("the name of a topic")));
        if (word == "request-timeout") load.request_timeout = TRY(line.take_timeout());
        if (word == "needs") load.schema = TRY(take_schema_use(line, above));
        if (word == "later") load.starts_later = true;
    }
    return load;
}

std::string print_worker_load(const WorkerLoad& load) {
    std::string out = fmt::format("{} from {} batch {} work {}",
                                  load.group,
                                  load.from,
                                  load.poll_records_max,
                                  duration_text(load.work));
    if (load.poison) out += fmt::format(" poison {}", *load.poison);
    if (load.fail_every > 0) out += fmt::format(" fail-every {}", load.fail_every);
    if (load.reject_every > 0) out += fmt::format(" reject-every {}", load.reject_every);
    if (load.renew_every) out += " renew-every " + duration_text(*load.renew_every);
    if (!load.dead_letters.empty()) out += " dead-letters " + load.dead_letters;
    out += " request-timeout " + duration_text(load.request_timeout);
    out += print_schema_use("needs", load.schema);
    return load.starts_later ? out + " later" : out;
}

}  // namespace glasslog::sim
