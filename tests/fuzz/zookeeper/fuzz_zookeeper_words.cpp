// Four-letter words, between the requests that fill a server with the paths, watches and identities
// that the answers list.

#include "core/base/text/parse.hpp"
#include "core/zookeeper/server/four_letter_words.hpp"
#include "tests/fuzz/zookeeper/server_lab.hpp"

namespace glasslog::zookeeper::test {

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    FuzzInput input(data, size);
    const std::string allowed = input.text({"*", "*", "*", "ruok, mntr", ""});
    const Config config =
        *config_from({{"dataDir", "d"}, {"clientPort", "1"}, {"4lw.commands.whitelist", allowed}},
                     std::nullopt,
                     "zoo.cfg");
    ServerLab lab(input);
    for (int count = 0; count < 48 && !input.is_empty(); ++count) {
        lab.step();
        const std::string word = input.text({"conf",
                                             "cons",
                                             "crst",
                                             "dirs",
                                             "dump",
                                             "envi",
                                             "isro",
                                             "mntr",
                                             "ruok",
                                             "srst",
                                             "srvr",
                                             "stat",
                                             "wchc",
                                             "wchp",
                                             "wchs",
                                             "hash"});
        if (!is_four_letter_word(word)) continue;
        const Zxid before = lab.member().tree().state().zxid;
        const std::string answer = answer_word(word, lab.member(), config, {.now = lab.now()});
        CHECK(lab.member().tree().state().zxid == before);
        const bool is_allowed = config.words.contains("*") || config.words.contains(word);
        CHECK(is_allowed != answer.starts_with(word + " is not executed because it is not in"));
        if (word != "mntr" || !answer.starts_with("zk_")) continue;
        // Monitors split each line at its tab.
        for (const std::string_view line : split_list(answer, '\n'))
            CHECK(std::ranges::count(line, '\t') == 1, "{}", line);
    }
    return 0;
}

}  // namespace glasslog::zookeeper::test
