// Terms explain themselves, and errors, faults and numbers are in the user's language.

#include "gui/app/parts/term_links.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/text/sentences.hpp"
#include "tests/gui/course/review.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr Translator in_portuguese(Language::portuguese);

std::vector<std::string_view> term_names_in(std::string_view text, Translator tr) {
    std::vector<std::string_view> names;
    for (const TermUse& use : find_terms(text, tr))
        names.push_back(use.term->name());
    return names;
}

TEST(TermsTest, FindsWholeWordsAndPrefersTheLongest) {
    EXPECT_THAT(term_names_in("A share group can connect to a blog with retention.ms. Logs.", {}),
                ElementsAre("share group", "log"));
    EXPECT_THAT(term_names_in("PARTIÇÕES, logística, “Época”", in_portuguese),
                ElementsAre("partition", "epoch"));
}

TEST(TermsTest, AWordOnACardTakesClicksButOneOnAButtonDoesNot) {
    Easing easing;
    Surface surface{.easing = easing};
    surface.scene.text({0, 0, 200, 20}, "a broker", type::body);
    surface.add({.id = "card", .role = Role::object, .box = {0, 0, 200, 80}});
    surface.scene.text({0, 100, 200, 20}, "a broker", type::body);
    surface.add({.id = "button", .box = {0, 100, 200, 80}});
    std::optional<Subject> selected;

    link_terms(surface, {"term", {0, 0, 200, 200}}, selected);

    EXPECT_EQ(control_at(surface.controls, {4, 10})->id, "card");
    EXPECT_EQ(control_at(surface.controls, {30, 10})->id, "term/broker/0");
    EXPECT_EQ(control_at(surface.controls, {30, 110})->id, "button");
}

TEST_F(AppTest, ATermOnTheStageExplainsItselfAndNamesItsLesson) {
    app_.set_appearance({Language::portuguese});
    app_.open_workshop();
    play(Duration::seconds(2));

    press("stage/term/producer/0");
    EXPECT_THAT(words(), HasSubstr("Um programa que escreve registros"));
    EXPECT_THAT(words(), HasSubstr("O que é um log?"));

    press("why/term/record/0");
    EXPECT_THAT(words(), HasSubstr("Em inglês: record."));
}

TEST(NarrationTest, CallsANodeAsTheStageDoesAndKeepsTheStarsOutOfTheSentence) {
    const auto run = Workshop::open(R"(stage records
cluster brokers 1 controllers 1
at 1s let C = controller
    say "{C} is *active*."
    say.pt "O {C} está *ativo*."
end at 2s
)");
    ASSERT_TRUE(run) << run.error().text();
    (*run)->ignore_real_time();

    for (int frame = 0; frame < 200 && !(*run)->is_at_stop(); ++frame)
        (*run)->advance(Duration::milliseconds(250));

    ASSERT_NE((*run)->narration(), nullptr);
    EXPECT_EQ((*run)->narration()->text.en, "Controller 1 is active.");
    EXPECT_EQ((*run)->narration()->text.pt, "O Controlador 1 está ativo.");
    EXPECT_EQ((*run)->narration()->stressed.pt, "ativo");
}

std::string portuguese_error(const std::string& scenario) {
    return in_portuguese(wording_of(Workshop::error_in(scenario).value()).message());
}

TEST(PortugueseTest, TranslatesEachPartOfAnError) {
    EXPECT_EQ(portuguese_error("cluster brokers 1\ntopic orders\nload shop produce order"),
              "palavra inesperada 'order'; esperava-se um tópico definido acima: orders; você quis "
              "dizer 'orders'?");
    EXPECT_EQ(portuguese_error("cluster brokers 1 min.insync.replicas=0"),
              "min.insync.replicas=0 não é válido; esperava-se no mínimo 1");
}

// Every word of it is spoiled in turn.
constexpr std::string_view varied_scenario = R"(course 1.1
cluster brokers 2 controllers 1 num.partitions=2
security sasl acls
net latency 1ms..3ms
topic orders partitions 2 replicas 2 retention.ms=5000
load shop produce orders rate 2/s acks=all
load cook consume orders group kitchen work 5ms
actor shop "Shop" icon shop
at 1s cut b1 | b2 for 1s
 set shop acks=1
 add topic bills replicas 2
 draw values
when acked(shop) >= 1
 say "Look."
 ask "Who?" "*Ana" "Bia"
always acked-records-kept
end at 9s
)";

void expect_no_english(const InputError& error) {
    const std::string text = in_portuguese(wording_of(error).message());
    EXPECT_NE(error.wording, nullptr) << text;
    EXPECT_EQ(wording_of(error).message().text(), error.message());
    for (const char* const word : {" the ", " or ", " is ", " such ", "expected", "unknown"})
        EXPECT_THAT(text, testing::Not(HasSubstr(word)));
}

TEST(PortugueseTest, NoErrorOfASpoiledScenarioHasEnglish) {
    const auto intact = sim::parse_scenario(varied_scenario, "");
    ASSERT_TRUE(intact) << intact.error().text();
    std::set<std::string> messages;

    for (std::size_t at = 0, end = 0; at < varied_scenario.size(); at = end + 1) {
        end = varied_scenario.find_first_of(" =\n", at);
        for (const char* const word : {"", "xyz", "-7", "b1"}) {
            const auto read =
                sim::parse_scenario(std::string(varied_scenario).replace(at, end - at, word), "");
            if (!read && messages.insert(read.error().message()).second)
                expect_no_english(read.error());
        }
    }

    EXPECT_GT(messages.size(), 100U);
}

TEST(PortugueseTest, TellsEveryFaultWithItsNodes) {
    for (const sim::FaultKind& kind : sim::fault_kinds()) {
        EXPECT_NE(find_translation(Language::portuguese, kind.brief), nullptr) << kind.name;
        EXPECT_EQ(kind.brief.find("%2") != kind.brief.npos, kind.has_two_nodes()) << kind.name;
    }
    const trace::kinds::FaultInjected cut{"cut b1 | others",
                                          "cut",
                                          std::vector<std::string>{"b1", "others"}};

    EXPECT_EQ(fault_text(cut, {}), "cut b1 | others");
    EXPECT_EQ(fault_text(cut, in_portuguese), "corte de rede entre b1 e os demais");
    EXPECT_THAT(fault_text(sim::healing_event(cut), in_portuguese), HasSubstr("a rede voltou"));
}

TEST(PortugueseTest, ReadsAndWritesADecimalComma) {
    EXPECT_EQ(short_time_text(parse_time("2,233s").value(), in_portuguese), "2,233 s");
}

}  // namespace
}  // namespace glasslog::gui
