// Slides, films and hand-outs.

#include "gui/window/shell/script.hpp"
#include "gui/window/talk/handout.hpp"
#include "gui/window/talk/talk_files.hpp"
#include "sim/checkers/parse.hpp"
#include "tests/gui/describe.hpp"

#include <QAbstractButton>
#include <QDialog>
#include <QDir>
#include <QImageReader>
#include <QMessageBox>
#include <QTemporaryDir>
#include <QTest>
#include <QXmlStreamReader>
#include <gmock/gmock.h>

#include <csignal>
#include <fstream>
#include <sys/resource.h>
#include <zip.h>

namespace glasslog::gui::talk {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* tea_lesson = R"(scenario "Tea & <cake> %2"
stage records
cluster brokers b1
topic orders
load shop produce orders rate 0/s keys ana, bia
homework "Who numbers a record?" "The broker does."
at 1s send shop
when acked(shop) == 1
    say "One order is stored."
    beat "First"
    note "Point at the tile."
    ask "Where does the next go?" "Before it" "* Behind it"
after 100ms send shop
when acked(shop) == 2
    say "A log grows *at its end*."
    beat "Second"
    reveal
end at 3s
)";

constexpr const char* tea_exercise = R"(scenario "Tea"
about "Nothing helps."
task "Get more tea."
offer shop acks=1
stage records
cluster brokers b1
topic orders
load shop produce orders rate 0/s
at 1s send shop
when acked(shop) == 1
    say "One order is stored."
expect acked(shop) == 2
end at 2s
)";

constexpr const char* tea_workshop = R"(scenario "Mine"
stage replicas
cluster brokers b1 controllers 1 broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200
topic orders
load shop produce orders rate 0/s
branch at 3s grow orders to 2
branch at 3.5s grow orders to 3
branch at 4s send shop
branch at 6s crash b1
end at 9s
)";

QByteArray bytes_in(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

// Returns the Portuguese texts of a hand-out, which are the longer ones, beside empty stages.
Storyboard unplayed_storyboard(const sim::Scenario& lesson) {
    Storyboard board{.title = lesson.title_pt, .is_lesson = true};
    for (const sim::Block& block : lesson.blocks) {
        Slide slide;
        for (const sim::Step& step : block.steps) {
            if (const auto* const say = std::get_if<sim::SayStep>(&step)) slide.sentence = say->pt;
            if (const auto* const ask = std::get_if<sim::AskStep>(&step))
                slide.quiz = Quiz{ask->pt.text, ask->pt.choices, ask->right};
        }
        if (!slide.sentence.empty()) board.slides.push_back(slide);
    }
    for (const sim::Homework& one : lesson.homework)
        board.homework.push_back({one.task_pt, one.answer_pt});
    return board;
}

std::map<QString, QByteArray> unzipped(const QString& path) {
    std::map<QString, QByteArray> files;
    zip_t* const archive = zip_open(qPrintable(path), ZIP_RDONLY | ZIP_CHECKCONS, nullptr);
    zip_stat_t facts{};
    for (zip_uint64_t i = 0; archive != nullptr && zip_stat_index(archive, i, 0, &facts) == 0;
         ++i) {
        QByteArray& bytes = files[facts.name];
        bytes.resize(qsizetype(facts.size));
        zip_file_t* const file = zip_fopen_index(archive, i, 0);
        zip_fread(file, bytes.data(), facts.size);
        zip_fclose(file);
    }
    zip_discard(archive);
    return files;
}

// Returns the parts that are malformed, have no content type, or refer to a missing one.
std::string broken_parts(const std::map<QString, QByteArray>& files) {
    QStringList broken;
    for (const auto& [path, bytes] : files) {
        if (path.endsWith(".png")) continue;
        QXmlStreamReader xml(bytes);
        while (!xml.atEnd()) {
            if (xml.readNext() != QXmlStreamReader::StartElement) continue;
            const QString target = xml.attributes().value("Target").toString();
            if (!target.isEmpty() && !files.contains(QDir::cleanPath(path + "/../../" + target)))
                broken << path;
        }
        const bool needs_type = path.contains('/') && path.endsWith(".xml");
        if (xml.hasError() ||
            (needs_type && !files.at("[Content_Types].xml").contains(path.toUtf8())))
            broken << path;
    }
    return broken.join(' ').toStdString();
}

class TalkTest : public ::testing::Test {
protected:
    TalkTest() { QDir::setCurrent(directory_.path()); }

    ~TalkTest() override { QDir::setCurrent(earlier_directory_); }

    // Returns the paths, or the error.
    static std::string write(const QString& path,
                             const ExportedRun& run,
                             const Meter& meter = Meter()) {
        const auto paths = write_files({*format_of(path), {run}}, {path, 320}, meter);
        return paths ? paths->join(' ').toStdString() : paths.error().text();
    }

    static Storyboard storyboard(const ExportedRun& run) {
        auto board = make_storyboard(run, {}, Motion::dropped, Meter());
        CHECK(bool(board), "{}", board.error().text());
        return std::move(*board);
    }

    static std::vector<std::string> titles(const ExportedRun& run) {
        std::vector<std::string> all;
        for (const Slide& slide : storyboard(run).slides)
            all.push_back(slide.title);
        return all;
    }

    static std::string printed_words(const Storyboard& run) {
        std::string words;
        for (const PrintedPage& page : lay_out_handout({{run}, {}}))
            words += page.scene.words() + "\n";
        return words;
    }

    QString earlier_directory_ = QDir::currentPath();
    QTemporaryDir directory_;
};

TEST_F(TalkTest, ADeckShowsTheAnswerInTheNotesBeforeASlideRevealsIt) {
    ASSERT_EQ(write("a.pptx", {tea_lesson}), "a.pptx");

    auto files = unzipped("a.pptx");
    EXPECT_EQ(broken_parts(files), "");
    EXPECT_THAT(files["ppt/slides/slide1.xml"].data(), HasSubstr(">Tea &amp; &lt;cake&gt; %2<"));
    EXPECT_THAT(files["ppt/slides/slide2.xml"].data(),
                AllOf(HasSubstr(">Behind it<"), Not(HasSubstr("descr=\"\""))));
    EXPECT_THAT(files["ppt/notesSlides/notesSlide2.xml"].data(),
                AllOf(HasSubstr("Point at the tile."), HasSubstr("B: Behind it")));
    EXPECT_THAT(files["ppt/slides/slide3.xml"].data(),
                AllOf(HasSubstr(">at its end<"), HasSubstr("Behind it  ✓")));
    EXPECT_FALSE(files.contains("ppt/slides/slide5.xml"));
}

TEST_F(TalkTest, ADeckBeginsWithItsSpeakerAndEndsWithItsTerms) {
    ASSERT_EQ(write("a.pptx", {tea_lesson}), "a.pptx");

    auto files = unzipped("a.pptx");
    EXPECT_TRUE(files["ppt/slides/slide1.xml"].contains(">Your name<"));
    EXPECT_TRUE(files["ppt/slides/slide4.xml"].contains(">A row of records"));
}

TEST_F(TalkTest, TheBandOfAFilmChangesOnTheWayToItsStop) {
    ASSERT_EQ(write("a.gif", {.scenario = tea_lesson, .stop = 1}), "a.gif");

    QImageReader gif("a.gif");
    std::vector<QImage> bands;
    while (gif.canRead())
        bands.push_back(gif.read().copy(0, 130, 320, 50));
    EXPECT_TRUE(bands.at(0) != bands.back());
}

TEST_F(TalkTest, AWorkshopHasASlideForEachChangeAndItsConsequences) {
    EXPECT_THAT(titles({tea_workshop}),
                ElementsAre("The cluster",
                            "More partitions",
                            "New records",
                            "Broker 1 off",
                            "Failure noticed"));
    EXPECT_THAT(titles({.scenario = tea_workshop, .is_from_last_gesture = true}),
                ElementsAre("The cluster", "Broker 1 off", "Failure noticed"));
}

TEST_F(TalkTest, AChangeThatHadTimeToShowKeepsItsSlide) {
    EXPECT_THAT(titles({"stage records\ncluster brokers 1\ntopic orders\n"
                        "branch at 2s grow orders to 2\nbranch at 6s grow orders to 3\n"
                        "end at 7s\n"}),
                ElementsAre("The cluster", "More partitions", "More partitions"));
}

TEST_F(TalkTest, QuickChangesOfTwoTopicsHaveTwoSlides) {
    EXPECT_THAT(titles({"stage records\ncluster brokers 1\ntopic orders\ntopic sales\n"
                        "branch at 2s grow orders to 2\nbranch at 2.5s grow sales to 2\n"
                        "end at 3s\n"}),
                ElementsAre("The cluster", "More partitions", "More partitions"));
}

TEST_F(TalkTest, TheResultKeepsItsNumberIfAStopNeverComes) {
    const std::string stuck = std::string(tea_exercise) +
                              "when acked(shop) == 2 within 500ms else fail \"no tea\"\n"
                              "  say \"Two.\"\n";

    EXPECT_EQ(write("a.svg", {.scenario = stuck, .stop = 2}), "a.svg");
}

TEST_F(TalkTest, AGestureDoesNotReplaceAStopWithTheSameTitle) {
    EXPECT_THAT(titles({"stage records\ncluster brokers 1\ntopic orders\n"
                        "at 1s say \"We need more.\"\n  beat \"More partitions\"\n"
                        "branch at 1.5s grow orders to 2\nend at 2s\n"}),
                ElementsAre("More partitions", "More partitions"));
}

TEST_F(TalkTest, TheSlideOfARemovalNamesTheTopicAndNotItsGroup) {
    EXPECT_THAT(titles({"stage records\ncluster brokers 1\ntopic orders\n"
                        "load cook consume orders group kitchen\n"
                        "branch at 5s remove group kitchen\nbranch at 5s remove topic orders\n"
                        "end at 6s\n"}),
                Contains("Orders removed"));
}

TEST_F(TalkTest, TheFilmOfTheLastChangeDoesNotClaimToShowTheBeginning) {
    const Storyboard film = storyboard({.scenario = tea_workshop, .is_from_last_gesture = true});

    EXPECT_THAT(film.slides.front().sentence, HasSubstr("before the change"));
}

TEST_F(TalkTest, TheSlideOfASettingSaysWhatItMeans) {
    const Slide slide = storyboard({"stage records\ncluster brokers 1\ntopic orders\n"
                                    "branch at 2s set orders retention.ms=5000\nend at 3s\n"})
                            .slides.back();

    EXPECT_THAT(slide.sentence,
                AllOf(HasSubstr("retention.ms=5000"), HasSubstr("A segment is deleted")));
}

TEST_F(TalkTest, ATwinAndAnExerciseEndWithTheirVerdictAndHaveTheReasonInTheNotes) {
    const std::string failing =
        std::string("about \"Too few.\"\n") + tea_lesson + "expect acked(shop) == 3\n";

    const Slide twin = storyboard({"twin-of \"Tea\"\n" + failing}).slides.back();
    const Slide exercise =
        storyboard({"task \"Mend it.\"\noffer shop acks=1\n" + failing}).slides.back();

    EXPECT_THAT(twin.sentence, HasSubstr("It fails: "));
    EXPECT_THAT(twin.notes, Contains("Too few."));
    EXPECT_THAT(exercise.notes, ElementsAre("Mend it.", "Too few."));
}

TEST_F(TalkTest, AStopThatNeverComesIsNotLeftOutInSilence) {
    const Storyboard board = storyboard(
        {std::string(tea_lesson) +
         "when acked(shop) == 3 within 1s else fail \"nobody orders\"\n  say \"Three.\"\n"});

    EXPECT_EQ(board.slides.back().sentence, "It fails: nobody orders.");
}

TEST_F(TalkTest, AGifMovesInExactColoursAndRestsAtItsEnd) {
    ASSERT_EQ(write("a.gif", {.scenario = tea_lesson, .stop = 1}), "a.gif");

    QImageReader gif("a.gif");
    const int count = gif.imageCount();
    ASSERT_GT(count, 5);
    for (int i = 0; i < count; ++i)
        EXPECT_EQ(gif.read().pixel(1, 178) & 0xFF'FF'FF, rgb_of(Color::band, Theme::light));
    EXPECT_GT(gif.nextImageDelay(), 1'500);
}

TEST_F(TalkTest, OnlyTheLastPageOfAHandoutHasTheAnswers) {
    const std::vector<PrintedPage> pages = lay_out_handout({{storyboard({tea_lesson})}, {}});

    ASSERT_EQ(pages.size(), 3U);
    EXPECT_THAT(pages[0].scene.words(), AllOf(HasSubstr("Where does"), Not(HasSubstr("its end"))));
    EXPECT_THAT(pages[1].scene.words(), AllOf(HasSubstr("Who numbers"), Not(HasSubstr("broker"))));
    EXPECT_THAT(pages[2].scene.words(), AllOf(HasSubstr("B: Behind it"), HasSubstr("broker does")));
}

TEST_F(TalkTest, NoPictureOfAHandoutStandsBesideAnEarlierQuestion) {
    Storyboard lesson{.title = "Tea", .is_lesson = true};
    for (const char* const question : {"Is it stored?", "Is it read?"})
        lesson.slides.emplace_back().quiz = Quiz{question, {"Yes", "No"}, 0};

    const std::vector<PrintedPage> pages = lay_out_handout({{lesson}, {}});

    EXPECT_EQ(pages.at(0).pictures.size(), 1U);
    EXPECT_THAT(pages.at(1).scene.words(), HasSubstr("Is it read?"));
}

TEST_F(TalkTest, TheHandoutOfALessonAlsoHasWhatTheUserDidAfterwards) {
    const Storyboard run =
        storyboard({std::string(tea_lesson) + "branch at 2s grow orders to 2\n"});

    EXPECT_THAT(printed_words(run), AllOf(HasSubstr("Where does"), HasSubstr("2 partitions")));
}

TEST_F(TalkTest, TheHandoutOfAnExerciseHasItsTaskItsStoryItsOffersAndItsSolution) {
    const Storyboard run = storyboard({tea_exercise});

    EXPECT_THAT(printed_words(run),
                AllOf(HasSubstr("Get more tea."),
                      HasSubstr("One order is stored."),
                      HasSubstr("A: shop: acks all → 1"),
                      HasSubstr("Answers\nTea\n1\nNothing helps.")));
}

TEST_F(TalkTest, TheKeyOfAnExerciseNamesTheOfferThatSolvesIt) {
    const Storyboard run =
        storyboard({bytes_in(GLASSLOG_SOURCE_DIR "/scenarios/lessons/exercises/one-copy.scenario")
                        .toStdString()});

    EXPECT_THAT(printed_words(run), HasSubstr("\n1\nC: orders: replicas 1 → 3. Only replicas"));
    EXPECT_THAT(run.slides.back().notes.back(),
                HasSubstr("The right answer is C: orders: replicas 1 → 3. Only"));
}

// The course test checks the pictures.
TEST_F(TalkTest, TheHandoutOfTheWholeCourseIsLegible) {
    Talk course{{}, Language::portuguese};
    for (const QFileInfo& file :
         QDir(GLASSLOG_SOURCE_DIR "/scenarios/lessons").entryInfoList({"*.scenario"})) {
        const auto lesson = sim::parse_scenario(bytes_in(file.filePath()).toStdString(), "lesson");
        ASSERT_TRUE(lesson);
        course.runs.push_back(unplayed_storyboard(*lesson));
    }
    ASSERT_FALSE(course.runs.empty());

    for (const PrintedPage& page : lay_out_handout(course))
        EXPECT_EQ(unreadable_texts(page.scene), "");
}

TEST_F(TalkTest, AnSvgIsWellFormedWhateverItsTextsContain) {
    ASSERT_EQ(write("a.svg",
                    {"stage records\ncluster brokers 1\nactor b1 \"x\x02\"\n"
                     "at 500ms say \"Tea\x01 & <cake>\xef\xbf\xbf\"\nend at 1s\n"}),
              "a.svg");

    EXPECT_EQ(broken_parts({{"a.svg", bytes_in("a.svg")}}), "");
    EXPECT_THAT(bytes_in("a.svg").toStdString(),
                HasSubstr("<title>Tea &amp; &lt;cake&gt;</title>"));
}

TEST_F(TalkTest, AFullDiskIsReportedAndLeavesTheOldFile) {
    std::ofstream("a.txt") << "mine";
    rlimit usual{};
    getrlimit(RLIMIT_FSIZE, &usual);
    const rlimit full{8, usual.rlim_max};
    std::signal(SIGXFSZ, SIG_IGN);

    setrlimit(RLIMIT_FSIZE, &full);
    const std::string outcome = write("a.txt", {tea_lesson});
    setrlimit(RLIMIT_FSIZE, &usual);

    EXPECT_THAT(outcome, HasSubstr("Cannot write a.txt"));
    EXPECT_EQ(bytes_in("a.txt").toStdString(), "mine");
}

TEST_F(TalkTest, TheWindowReplacesOnlyTheFileThatItsDialogHasAskedAbout) {
    for (const char* path : {"a-02.svg", "b.v2.txt", "c.txt"})
        std::ofstream(path) << "mine";
    BackgroundExporter exporter(nullptr);

    for (const auto& [format, path] : {std::pair(ExportFormat::svg, "a.svg"),
                                       std::pair(ExportFormat::text, "b.v2"),
                                       std::pair(ExportFormat::text, "c.txt")}) {
        exporter.write({format, {{tea_lesson}}}, path);
        exporter.wait();
    }

    EXPECT_EQ(QDir().entryList(QDir::Files).join('|').toStdString(),
              "a (2)-01.svg|a (2)-02.svg|a-02.svg|b.v2 (2).txt|b.v2.txt|c.txt");
    EXPECT_TRUE(bytes_in("a-02.svg") == "mine" && bytes_in("c.txt") != "mine");
}

TEST_F(TalkTest, ClosingTheWindowAsksBeforeItDiscardsAnExport) {
    CourseFiles course{Simulator(GLASSLOG_BINARY)};
    Settings settings(Memory::transient);
    Shell shell(course, settings);
    shell.show();
    shell.exporter()->write({ExportFormat::gif, std::vector(20, ExportedRun{tea_lesson})}, "a.gif");

    ASSERT_FALSE(shell.close());
    shell.findChild<QMessageBox*>()->button(QMessageBox::Discard)->click();

    EXPECT_TRUE(QTest::qWaitFor([&] { return !shell.isVisible(); }));
    EXPECT_TRUE(QDir().isEmpty());
}

TEST_F(TalkTest, PicturesOfAllStopsAreNumbered) {
    EXPECT_EQ(write("a.svg", {tea_lesson}), "a-01.svg a-02.svg");
    EXPECT_EQ(write("a.svg", {.scenario = tea_lesson, .stop = 2}),
              "This run has no step 3; it has 2.");
}

TEST_F(TalkTest, ABadPathFailsBeforeTheWorkAndACancelledExportLeavesNothing) {
    EXPECT_THAT(write("no/a.gif", {"not a scenario"}), HasSubstr("Cannot write no/a.gif"));
    EXPECT_THAT(write("a.png", {tea_lesson}, Meter([](int percent) { return percent < 60; })),
                HasSubstr("cancelled"));

    EXPECT_TRUE(QDir().isEmpty());
}

TEST_F(TalkTest, TheSheetExportsTheStepOnTheScreen) {
    CourseFiles course{Simulator(GLASSLOG_BINARY)};
    course.omit_listing();
    Settings settings(Memory::transient);
    Shell shell(course, settings);
    shell.resize(1366, 768);
    shell.show();
    Screens& screens = shell.show_screens([](App& app) { app.open_lesson_text(tea_lesson, 1); });
    ASSERT_TRUE(Script(shell, {}).play({"wait=1s", "export", "export/svg", "export/scope/0"}));
    settings.store("export-folder", directory_.path());

    screens.act([](App& app) { app.press("export/save"); });
    QCoreApplication::processEvents();
    shell.findChild<QDialog*>()->accept();

    EXPECT_TRUE(QTest::qWaitFor([&] { return screens.control("export/open") != nullptr; }, 60'000));
    EXPECT_TRUE(QFile::exists("tea-cake-2-2.svg"));
}

TEST_F(TalkTest, TheResultOfAnExerciseIsAStepThatCanBeExported) {
    CourseFiles course{Simulator(GLASSLOG_BINARY)};
    course.omit_listing();
    Settings settings(Memory::transient);
    Shell shell(course, settings);
    shell.resize(1366, 768);
    shell.show();
    shell.show_screens([](App& app) { app.open_lesson_text(tea_exercise, 1); });

    ASSERT_TRUE(Script(shell, {}).play(
        {"wait=2s", "export", "export/svg", "export/scope/0", "export/save"}));
    shell.exporter()->wait();

    EXPECT_EQ(QDir().entryList(QDir::Files).join('|').toStdString(), "tea-2.svg");
}

TEST_F(TalkTest, ADeckHasTheLessonsThatAreTicked) {
    CourseFiles course{Simulator(GLASSLOG_BINARY)};
    Settings settings(Memory::transient);
    Shell shell(course, settings);
    shell.resize(1366, 768);
    shell.show();
    shell.show_screens([](App& app) { app.open_lesson("keys-and-order"); });

    ASSERT_TRUE(Script(shell, {}).play({"export", "export/lesson/what-is-a-log", "export/save"}));
    shell.exporter()->wait();

    const QByteArray contents = unzipped("the-first-hour.pptx")["ppt/slides/slide1.xml"];
    EXPECT_TRUE(contents.contains(">2   <") && !contents.contains(">3   <"));
}

}  // namespace
}  // namespace glasslog::gui::talk
