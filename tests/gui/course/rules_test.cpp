// Each rule of the course finds a planted mistake.

#include "tests/gui/course/review.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui::rules {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class PictureRulesTest : public testing::Test {
protected:
    PictureRulesTest() {
        for (const double at : {10.0, 110.0, 210.0, 310.0})
            picture_.rectangle({at, at, 80, 80}, plate_);
        picture_.text({20, 20, 60, 20}, "ana", type::body);
    }

    Flaws flaws() const { return layout_flaws(picture_, {400, 400}); }

    const Look plate_ = Look::solid(Color::card);
    Scene picture_{{400, 400}};
};

TEST_F(PictureRulesTest, AcceptsABadgeAtACorner) {
    picture_.ellipse({80, 80, 20, 20}, plate_);
    picture_.text({80, 80, 20, 20}, "2", type::note.centred());

    EXPECT_THAT(flaws(), IsEmpty());
}

TEST_F(PictureRulesTest, FindsWhatOverlaps) {
    picture_.ellipse({15, 20, 12, 12}, plate_);
    picture_.curve(Curve::down({30, 0}, {30, 90}), {});
    picture_.text({40, 24, 40, 20}, "bia", type::body);
    picture_.rectangle({160, 110, 60, 60}, plate_);

    EXPECT_THAT(flaws(),
                ElementsAre("the shape at 15,20 overlaps 'ana'",
                            HasSubstr("the wire"),
                            "'bia' overlaps 'ana'",
                            "the shape at 160,110 overlaps the shape at 110,110"));
}

TEST_F(PictureRulesTest, FindsWhatCannotBeRead) {
    picture_.text({120, 120, 30, 20}, "Kitchen", type::body);
    picture_.text({380, 20, 60, 20}, "Shop", type::body);
    picture_.text({220, 220, 60, 20}, "lag", Letters::small(Color::text));

    EXPECT_THAT(flaws(),
                ElementsAre("'Kitchen' is cut", "'Shop' is outside", "'lag' is too small"));
}

TEST_F(PictureRulesTest, FindsScrollingAndBlankBandsAlsoOnACard) {
    Scene large({600, 780});
    large.rectangle({0, 0, 600, 780}, plate_);
    large.add(picture_);

    EXPECT_THAT(layout_flaws(large, {600, 700}),
                ElementsAre("the stage scrolls by 80 pixels",
                            "a blank band has 50 % of the height",
                            "a blank band has 35 % of the width"));
}

constexpr const char* careless_lesson = R"(scenario "Careless"
stage records
cluster brokers 1
topic orders
load shop produce orders rate 0/s
load cook consume orders group kitchen later
actor shop "Shop" "Loja" icon shop
actor cook "Cook" "Cozinheira"
word "tea" "chá"
at 500ms send shop key ana value pizza
when acked(shop) == 1
    say "The cook reads the tea of Bia in partition 2, and /menu."
    say.pt "A Shop envia para b1, que é o líder."
after 100ms say "Nothing happens."
after 100ms say "Nothing happens yet."
after 100ms send shop key bia value tea
end at 3s
)";

TEST(ReviewTest, FindsTheMistakesOfACarelessLesson) {
    const std::string report = Review("what-is-a-log", {"textbook"}).of(careless_lesson);

    for (const char* const flaw : {"[1 en] 'cook' is named, but is not on the stage",
                                   "[1 en] 'tea' is named",
                                   "[1 en] 'bia' is named",
                                   "[1 en] 'partition 2' is named",
                                   "[1 en] '/menu' is named",
                                   "'shop' is a raw or English name",
                                   "[1 say pt] 'b1' is a raw",
                                   "[1 say pt] 'líder' is taught only in textbook",
                                   "picture] 'Broker' is taught only in textbook",
                                   "no sentence introduces 'tópico|tópicos'",
                                   "3] nothing has changed in the picture",
                                   "3 beat, 3 note, 3 say, title] it is missing in a language",
                                   "[homework] it is missing",
                                   "'cook' has no actor with an icon"})
        EXPECT_THAT(report, HasSubstr(flaw));
}

TEST(ReviewTest, FindsATwinThatDoesNotFail) {
    const std::string twin = std::string("twin-of \"Careful\"\n") + careless_lesson;

    EXPECT_THAT(Review("twin", {}).of(twin), HasSubstr("[verdict] it does not fail"));
}

}  // namespace
}  // namespace glasslog::gui::rules
