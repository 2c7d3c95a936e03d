#include "sim/language/parser/member_parser.hpp"

#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/parser/transaction_parser.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

Expected<std::string, InputError> take_member_word(TokenReader& line, const MemberLoad& load) {
    const auto word = line.take_one_of(member_words(load));
    if (word) return *word;
    return Unexpected{with_hint(word.error(), reason_against({.work = load}, line.peek().text))};
}

Expected<void, InputError> take_member_option(TokenReader& line,
                                              const Scenario& above,
                                              MemberLoad& load) {
    if (load.output.empty()) TRY(reject_transaction_option(line, "writes TOPIC"));
    const std::string word = TRY(take_member_word(line, load));
    if (word == "read-committed") load.is_read_committed = true;
    if (word == "writes") load.output = TRY(take_topic_name(line, above));
    if (word == "needs") load.schema = TRY(take_schema_use(line, above));
    if (word == "assignor") load.assignor = TRY(line.take_one_of(assignors_of(load)));
    if (word == "commit") load.commit = TRY(line.take_one_of({"after", "before", "auto", "never"}));
    if (word == "from") load.from = TRY(line.take_one_of({"earliest", "latest"}));
    if (word == "batch") load.poll_records_max = TRY(line.take_count(1, poll_records_limit));
    if (word == "work") load.work = TRY(take_load_time(line));
    if (word == "session") load.session_timeout = TRY(line.take_timeout());
    if (word == "heartbeat") load.heartbeat_interval = TRY(line.take_timeout());
    if (word == "poll-interval") load.poll_interval_max = TRY(line.take_timeout());
    if (word == "request-timeout") load.request_timeout = TRY(line.take_timeout());
    if (word == "fetch-wait") load.fetch_wait_max = TRY(line.take_timeout());
    if (word == "process") load.process = TRY(line.take_word(phrase("the name of a process")));
    if (word == "static") load.is_static = true;
    if (word == "later") load.starts_later = true;
    return take_transaction_option(line, word, load.transactions);
}

}  // namespace

// Except in the classic protocol, the broker sets session timeout and heartbeat interval.
std::vector<std::string> member_words(const MemberLoad& load) {
    std::vector<std::string> words{"assignor",
                                   "commit",
                                   "from",
                                   "batch",
                                   "work",
                                   "poll-interval",
                                   "request-timeout",
                                   "fetch-wait",
                                   "static",
                                   "read-committed",
                                   "writes",
                                   "needs",
                                   "later"};
    if (load.protocol == "classic") words.insert(words.end(), {"session", "heartbeat"});
    if (load.protocol == "streams") {
        for (const char* const word : {"assignor", "commit"})
            std::erase(words, word);
        words.emplace_back("process");
    }
    if (!load.output.empty())
        words.insert(words.end(), transaction_words().begin(), transaction_words().end());
    return words;
}

Expected<MemberLoad, InputError> take_member_load(TokenReader& line, const Scenario& above) {
    MemberLoad load;
    load.group = TRY(line.take_word(phrase("the name of a group")));
    if (line.skip("protocol"))
        load.protocol = TRY(line.take_one_of({"classic", "consumer", "streams"}));
    while (!line.is_at_end()) {
        if (line.peek().text == "protocol") {
            return Unexpected{line.error_at(line.place(),
                                            phrase("protocol after other options"),
                                            phrase("protocol directly after the name of the group"),
                                            phrase("the other options depend on it"))};
        }
        TRY(take_member_option(line, above, load));
    }
    return load;
}

std::string print_member_load(const MemberLoad& load) {
    std::string out = fmt::format("{} protocol {}", load.group, load.protocol);
    if (!load.assignor.empty()) out += " assignor " + load.assignor;
    if (!load.process.empty()) out += " process " + load.process;
    if (load.protocol != "streams") out += " commit " + load.commit;
    if (load.protocol != "streams" || load.from != MemberLoad().from) out += " from " + load.from;
    out += fmt::format(" batch {} work {}", load.poll_records_max, duration_text(load.work));
    if (load.protocol == "classic") {
        out += " session " + duration_text(load.session_timeout);
        out += " heartbeat " + duration_text(load.heartbeat_interval);
    }
    out += " poll-interval " + duration_text(load.poll_interval_max);
    out += " request-timeout " + duration_text(load.request_timeout);
    if (load.fetch_wait_max != MemberLoad().fetch_wait_max)
        out += " fetch-wait " + duration_text(load.fetch_wait_max);
    if (load.is_static) out += " static";
    if (load.starts_later) out += " later";
    if (load.is_read_committed) out += " read-committed";
    if (!load.output.empty()) out += " writes " + load.output;
    out += print_transaction_options(load.transactions);
    return out + print_schema_use("needs", load.schema);
}

}  // namespace glasslog::sim
