// Pictures and files. GLASSLOG_UPDATE=1 writes the golden pictures again.

#include "core/os/process.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/paint/painter.hpp"
#include "tests/gui/runs.hpp"

#include <QDir>
#include <QFontMetricsF>
#include <QImage>
#include <QPainter>
#include <QProcess>
#include <QTemporaryDir>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

// The table is that of Inter 4.0. In Inter 4.1, some digits and signs differ by up to a fifth of
// the font size, which makes a short text a tenth wider.
TEST(PainterTest, TheTableHasTheWidthsOfTheFont) {
    double table_sum = 0;
    double font_sum = 0;
    std::vector<const char*> texts;
    for (const Catalog& catalog : catalogs()) {
        for (const Translation& translation : catalog.texts)
            texts.push_back(translation.text);
    }
    for (const char* text : texts) {
        for (const Weight weight :
             {Weight::regular, Weight::medium, Weight::semibold, Weight::bold}) {
            const Letters letters{.pixels = 64, .weight = weight};
            const double width = QFontMetricsF(font_of(64, weight)).horizontalAdvance(text);
            EXPECT_NEAR(letters.width(text) - 2, width, width / 8 + 4) << text;
            table_sum += letters.width(text) - 2;
            font_sum += width;
        }
    }
    EXPECT_NEAR(table_sum, font_sum, font_sum / 100);
}

// Returns how much this area differs from its first pixel, which is the background of a text.
double ink_in(const QImage& image, const QRect& area) {
    const int paper = qGray(image.pixel(area.topLeft()));
    double ink = 0;
    for (int y = area.top(); y <= area.bottom(); ++y) {
        for (int x = area.left(); x <= area.right(); ++x)
            ink += std::abs(qGray(image.pixel(x, y)) - paper);
    }
    return ink;
}

// Shapes are compared pixel by pixel. The letters of Inter differ between its versions, so a text
// only has to put about as much ink into its box.
void expect_picture(const Scene& scene, Theme theme, const QString& name) {
    const QString path = GLASSLOG_SOURCE_DIR "/tests/golden/gui/" + name + ".png";
    QImage image(int(scene.size().width), int(scene.size().height), QImage::Format_RGB32);
    QPainter painter(&image);
    paint(painter, scene, theme);
    painter.end();
    if (qEnvironmentVariableIsSet("GLASSLOG_UPDATE")) image.save(path);
    const QImage golden(path);
    ASSERT_EQ(image.size(), golden.size()) << qPrintable(path);
    QRegion texts;
    for (const Drawable& one : scene.drawables()) {
        if (one.shape != Shape::text) continue;
        const QRectF box(one.box.x, one.box.y, one.box.width, one.box.height);
        const QRect area = box.toAlignedRect() & image.rect();
        const double ink = ink_in(golden, area);
        EXPECT_NEAR(ink_in(image, area), ink, ink / 8) << qPrintable(name) << ": " << one.text;
        texts += area;
    }
    int different = 0;
    for (int y = 0; y < image.height(); ++y) {
        for (int x = 0; x < image.width(); ++x) {
            const int difference = std::abs(qGray(image.pixel(x, y)) - qGray(golden.pixel(x, y)));
            different += difference > 48 && !texts.contains(QPoint(x, y)) ? 1 : 0;
        }
    }
    EXPECT_LT(different, 60) << qPrintable(path);
}

TEST(PainterTest, PaintsTheGoldenPictures) {
    const auto timeline = trace::timeline_of(trace::power_loss_events());

    expect_picture(layout_map(view_at(timeline, 650, {480, 400})), Theme::light, "map-light");
    expect_picture(layout_map(view_at(timeline, 265, {480, 400})), Theme::dark, "map-dark");
    expect_picture(layout_lanes(view_at(timeline, 1300, {640, 280})), Theme::print, "logs-print");
}

// Runs glasslog-gui without a display.
class ExportTest : public ::testing::Test {
protected:
    // Exit code and error output.
    std::string run(const QStringList& arguments) const {
        QProcess process;
        QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
        for (const char* name :
             {"DISPLAY", "WAYLAND_DISPLAY", "QT_QPA_PLATFORM", "XDG_RUNTIME_DIR"})
            environment.remove(name);
        process.setProcessEnvironment(environment);
        process.setWorkingDirectory(directory_.path());
        process.start(GLASSLOG_GUI_BINARY, arguments);
        process.waitForFinished(-1);
        return std::to_string(process.exitCode()) + " " +
               process.readAllStandardError().toStdString();
    }

    std::string content(const QString& name) const {
        const auto bytes = os::read_file(directory_.filePath(name).toStdString());
        return bytes ? std::string(as_text(bytes->view())) : "";
    }

    std::string exported(const QString& name, const QStringList& options = {}) const {
        EXPECT_EQ(run(QStringList{shown(story_path("power-loss")), "--export", name} + options),
                  "0 ");
        return content(name);
    }

    QTemporaryDir directory_;
};

TEST_F(ExportTest, TheSameMomentGivesTheSamePicture) {
    const QStringList options{"--stop", "2", "--size", "1280x720"};

    EXPECT_EQ(exported("a.png", options), exported("b.png", options));

    EXPECT_EQ(QImage(directory_.filePath("a.png")).size(), QSize(1280, 720));
    EXPECT_NE(content("a.png"), exported("c.png", {"--stop", "1", "--size", "1280x720"}));
}

TEST_F(ExportTest, AVectorPictureHasTextAndNoImages) {
    const std::string svg = exported("a.svg", {"--stop", "3", "--lang", "pt_BR"});

    EXPECT_THAT(svg, HasSubstr(">Clientes</text>"));
    EXPECT_THAT(svg, ::testing::Not(HasSubstr("<image")));
}

TEST_F(ExportTest, AHandoutOfALessonIsAPdf) {
    EXPECT_EQ(run({"--lesson", "what-is-a-log", "--export", "a.pdf"}), "0 ");

    EXPECT_THAT(content("a.pdf"), StartsWith("%PDF"));
}

TEST_F(ExportTest, ASliceShowsTheSameLogsWithFewerEvents) {
    exported("all.trace");
    exported("part.trace", {"--from", "1s", "--to", "2s"});
    Session all(open_file(directory_.filePath("all.trace").toStdString()));
    Session part(open_file(directory_.filePath("part.trace").toStdString()));

    all.wait_for(Instant::never());
    part.wait_for(Instant::never());

    EXPECT_LE(part.run().edge(), at_ms(2'000));
    EXPECT_LT(part.run().events().size(), all.run().timeline().count_at(at_ms(2'000)));
    EXPECT_EQ(part.run().at(at_ms(2'000)).replicas, all.run().at(at_ms(2'000)).replicas);
}

TEST_F(ExportTest, WritesFrames) {
    exported("frames/", {"--frames", "3", "--size", "640x360"});

    EXPECT_EQ(QDir(directory_.filePath("frames")).entryList(QDir::Files).join(' '),
              "frame-00001.png frame-00002.png frame-00003.png");
}

TEST_F(ExportTest, ErrorsArePrintedInOneLine) {
    EXPECT_EQ(run({"--lesson", "acks"}), "2 glasslog-gui: no display; use --screenshot out.png\n");
    EXPECT_EQ(run({"--nix"}), "2 glasslog-gui: Unknown option 'nix'.\n");
    EXPECT_EQ(run({"--at", "3"}),
              "2 glasslog-gui: --at '3': expected a time, such as 3s or 250ms\n");
    EXPECT_THAT(run({"--lesson", "ack"}),
                StartsWith("2 glasslog-gui: --lesson 'ack': expected a name or a number"));
    EXPECT_THAT(run({"--export", "a.doc"}), StartsWith("2 glasslog-gui: a.doc: unknown format"));
    EXPECT_THAT(run({"--export", "no/a.svg"}), StartsWith("2 glasslog-gui: no/a.svg"));
    EXPECT_EQ(run({"--screenshot", "out.png"}), "0 ");
}

}  // namespace
}  // namespace glasslog::gui
