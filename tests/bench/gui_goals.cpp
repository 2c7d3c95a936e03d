// Measures the window against its goals, and prints the table of tests/results/window.tsv:
// ./run bench --gui. Uses the display if there is one.

#include "core/os/process.hpp"
#include "gui/window/appearance.hpp"
#include "gui/window/main_window.hpp"
#include "gui/window/panes/canvas.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/scenario_paths.hpp"
#include "tests/support/web_client.hpp"

#include <QApplication>
#include <QFile>
#include <QMouseEvent>
#include <QProcess>
#include <QTemporaryDir>
#include <QUrl>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <sys/resource.h>
#include <thread>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr int partition_count = 20;  // with three replicas: 60 lanes
constexpr int client_count = 14;
constexpr int frame_count = 300;
constexpr int student_count = 60;
constexpr double frame_length_ms = 16.7;

// For each millisecond: `changed` partitions get a record on all replicas, and `sent` messages
// begin a flight of 8 ms.
struct Load {
    int milliseconds;
    int changed;
    int sent;
};

std::vector<trace::Event> events_of(const Load& load) {
    trace::EventScript script;
    for (int i = 1; i <= 7; ++i)
        script.add(0,
                   NodeId(i),
                   kinds::NodeStarted{fmt::format("n{}", i),
                                      i > 4 ? trace::NodeRole::controller : trace::NodeRole::broker,
                                      1});
    for (int i = 0; i < client_count; ++i)
        script.add(0, NodeId(100 + i), kinds::NodeStarted{fmt::format("p{}", i), "producer", 1});
    std::vector<std::int64_t> ends(partition_count);
    const auto append = [&](int ms, int partition) {
        const Offset at(ends[std::size_t(partition)]++);
        for (int replica = 0; replica < 3; ++replica) {
            const NodeId node((partition + replica) % 4 + 1);
            script.add(ms, node, kinds::BatchAppended{"orders", PartitionIndex(partition), at, at});
            script.add(ms,
                       node,
                       kinds::HighWatermarkMoved{"orders", PartitionIndex(partition), at});
        }
    };
    for (int i = 0; i < 200 * partition_count; ++i)
        append(0, i % partition_count);
    for (int ms = 1; ms <= load.milliseconds; ++ms) {
        for (int i = 0; i < load.changed; ++i)
            append(ms, (ms * load.changed + i) % partition_count);
        for (int i = 0; i < load.sent; ++i) {
            const NodeId client(100 + i % client_count);
            const std::int64_t position = std::int64_t(ms) * load.sent + i;
            const std::int64_t due = (ms + 8) * std::int64_t(1'000'000);
            script.add(ms,
                       client,
                       kinds::MessageSent{client.value(),
                                          true,
                                          position,
                                          NodeId(1),
                                          0,
                                          9,
                                          0,
                                          false,
                                          100,
                                          due});
            if (ms > 8)
                script.add(ms,
                           NodeId(1),
                           kinds::MessageDelivered{client.value(), true, position - 8 * load.sent});
        }
    }
    return script.events();
}

double now_ms() {
    return std::chrono::duration<double, std::milli>(
               std::chrono::steady_clock::now().time_since_epoch())
        .count();
}

double percentile(std::vector<double> values, double part) {
    std::ranges::sort(values);
    return values[std::size_t(part * double(values.size() - 1))];
}

double resident_mb() {
    QFile status("/proc/self/statm");
    return status.open(QIODevice::ReadOnly) ? status.readAll().split(' ')[1].toDouble() * 4096 / 1e6
                                            : 0;
}

void print_row(const char* id, const char* goal, const std::string& figure) {
    std::puts(fmt::format("| {} | {} | {} |", id, goal, figure).c_str());
    std::fflush(stdout);
}

Simulator simulator() {
    return Simulator(QCoreApplication::applicationDirPath().toStdString() + "/glasslog");
}

std::string write_trace(const QTemporaryDir& directory, const Load& load) {
    const std::string path = directory.filePath("run.trace").toStdString();
    const auto bytes = trace::trace_file(events_of(load));
    CHECK(os::write_file(path, bytes).has_value());
    return path;
}

// Wall time of each frame, their mean CPU time, and the time from a click to its picture.
struct Frames {
    std::vector<double> lengths;
    std::vector<double> clicks;
    double cpu = 0;

    std::string rate() const { return fmt::format("{:.0f} fps", 1000 / percentile(lengths, 0.5)); }
};

// Draws one frame for each millisecond of the run, as fast as possible.
Frames play(const Load& load, QSize size) {
    const QTemporaryDir directory;
    MainWindow window(open_file(write_trace(directory, load)), {}, simulator());
    window.resize(size);
    window.show();
    window.load_until(Instant::never());
    window.session().selected = "node:1";  // so that its messages are drawn one by one
    Frames frames;
    const std::clock_t begin = std::clock();
    for (int ms = 10; ms < load.milliseconds; ++ms) {
        const double start = now_ms();
        window.session().seek(Instant() + Duration::milliseconds(ms));
        window.refresh();
        QApplication::processEvents();
        frames.lengths.push_back(now_ms() - start);
    }
    frames.cpu =
        1e3 * double(std::clock() - begin) / CLOCKS_PER_SEC / double(frames.lengths.size());
    auto& map = dynamic_cast<Canvas&>(window.docks().pane("map"));
    for (int i = 0; i < 80; ++i) {
        const double start = now_ms();
        const QPointF at = map.place_of(node_id(NodeId(5 + i % 3))).center();
        for (const auto type : {QEvent::MouseButtonPress, QEvent::MouseButtonRelease}) {
            QMouseEvent click(type, at, at, Qt::LeftButton, Qt::LeftButton, {});
            QApplication::sendEvent(&map, &click);
        }
        QApplication::processEvents();
        frames.clicks.push_back(now_ms() - start);
    }
    return frames;
}

void measure_frames() {
    const QSize usual(1920, 1080);
    const Frames first = play({frame_count, 2, 62}, usual);
    print_row("G1",
              "60 lanes, 500 messages: 60 fps, p99 ≤ 20 ms",
              fmt::format("{}, p99 {:.1f} ms", first.rate(), percentile(first.lengths, 0.99)));
    print_row("G2",
              "all lanes change: ≤ 4 ms CPU per frame",
              fmt::format("{:.1f} ms", play({frame_count, partition_count, 62}, usual).cpu));
    const std::string few = play({60, 2, 625}, usual).rate();
    print_row("G3",
              "5,000 messages: 60 fps; 20,000: 30 fps",
              few + "; " + play({40, 2, 2'500}, usual).rate());
    print_row("G4",
              "3840x2160: ≤ 8 ms CPU per frame",
              fmt::format("{:.1f} ms", play({100, 2, 62}, {3840, 2160}).cpu));
    print_row("G5",
              "click to picture: p50 ≤ 8, p95 ≤ 20, max ≤ 50 ms",
              fmt::format("{:.1f}, {:.1f}, {:.1f} ms",
                          percentile(first.clicks, 0.5),
                          percentile(first.clicks, 0.95),
                          percentile(first.clicks, 1)));
}

// In a process of its own, so that its memory is only that of the window.
void measure_large_trace(const std::string& path) {
    const double begin = now_ms();
    MainWindow window(open_file(path), {}, simulator());
    window.resize(1920, 1080);
    window.show();
    Session& session = window.session();
    double first_picture = 0;
    std::vector<double> slices;
    while (!session.branch().is_ended()) {
        const double start = now_ms();
        window.tick();
        slices.push_back(now_ms() - start);
        QApplication::processEvents();
        if (first_picture == 0 && session.count() > 0) first_picture = now_ms() - begin;
    }
    const double opened = now_ms() - begin;
    std::vector<double> seeks;
    for (std::int64_t i = 1; i <= 1'000; ++i) {
        const double start = now_ms();
        session.seek(Instant() + (session.run().edge() - Instant()) * (i * 617 % 1'000) / 1'000);
        seeks.push_back(now_ms() - start);
    }
    print_row("G6",
              "seek in a million events: p95 ≤ 10, max ≤ 50 ms",
              fmt::format("{:.1f}, {:.1f} ms", percentile(seeks, 0.95), percentile(seeks, 1)));
    print_row("G7",
              "open them: ≤ 1.5 s, first picture ≤ 300 ms",
              fmt::format("{:.1f} s, {:.0f} ms", opened / 1000, first_picture));
    print_row("G9", "memory with them: ≤ 210 MB", fmt::format("{:.0f} MB", resident_mb()));
    print_row("G15",
              "longest slice meanwhile: ≤ 8 ms",
              fmt::format("p50 {:.0f} ms, max {:.0f} ms",
                          percentile(slices, 0.5),
                          percentile(slices, 1)));
}

// Loads a page of 3 MB, and then votes once a second and hands in a branch every other second.
void be_student(const QUrl& url, int student) {
    const std::string path = url.path().toStdString();
    WebClient(std::uint16_t(url.port()), 2 + student).get(path);
    WebClient phone(std::uint16_t(url.port()), 2 + student);
    CHECK(phone.upgrade(path));
    phone.send(fmt::format("hello student{:09}", student));
    for (int views = student; !phone.receive_until(R"("type":"view")").empty(); ++views) {
        if (views % 5 == 0) phone.send(fmt::format("vote 1 {}", views % 4));
        if (views % 10 == 1) phone.send(fmt::format("branch 1\nbranch at {}ms crash b1", views));
    }
}

// In a process of its own with the lowest priority, because real phones have their own processors.
void be_class(const QUrl& url) {
    ::setpriority(PRIO_PROCESS, 0, 19);
    std::vector<std::jthread> students;
    for (int student = 0; student < student_count; ++student)
        students.emplace_back(be_student, url, student);
}

// Plays from the first question for five seconds, by the timer of the window, and adds the time
// of each frame to `lengths`.
void play_for_class(MainWindow& window, bool has_phones, std::vector<double>& lengths) {
    Classroom& classroom = window.classroom();
    QProcess students;
    if (has_phones) {
        CHECK(classroom.open(std::string(3'000'000, 'x'), 0).has_value());
        students.start(QCoreApplication::applicationFilePath(),
                       {"--students", shown(classroom.url("127.0.0.1"))});
    }
    window.session().seek(window.session().run().stops().at(1).time);
    window.session().set_speed(default_speed);
    window.session().play(true);
    for (int frame = 0; frame < frame_count; ++frame) {
        const double start = now_ms();
        QApplication::processEvents();
        QApplication::sendPostedEvents();
        lengths.push_back(now_ms() - start);
        const double rest = std::max(0.0, frame_length_ms - lengths.back());
        os::wait_readable({}, Duration::nanoseconds(std::int64_t(rest * 1e6)));
    }
    CHECK(classroom.room().hand_in_count() == (has_phones ? student_count : 0));
    classroom.close();
    students.waitForFinished();
}

// The two cases take turns, so that other load on the machine affects both.
void measure_class(const std::string& lesson) {
    MainWindow window(simulator().run_file(lesson), {}, simulator());
    window.resize(1920, 1080);
    window.show();
    window.load_until(Instant::never());
    std::vector<double> lengths[2];
    for (int turn = 0; turn < 6; ++turn)
        play_for_class(window, turn % 2 == 1, lengths[turn % 2]);
    const auto figures = [](const std::vector<double>& all) {
        return fmt::format(
            "{:.1f}, {:.1f} ms, {} of {}",
            percentile(all, 0.5),
            percentile(all, 0.99),
            std::ranges::count_if(all, [](double ms) { return ms > frame_length_ms; }),
            all.size());
    };
    print_row("G17",
              "sixty phones cost no frame: p50, p99, frames over 16.7 ms",
              figures(lengths[1]) + "; without phones " + figures(lengths[0]));
}

void show_first_frame(const std::string& lesson) {
    MainWindow window(simulator().run_file(lesson), {}, simulator());
    window.show();
    window.load_until({});
    QApplication::processEvents();
}

// Milliseconds; -1 if it fails.
double run_program(const QString& name, const QStringList& arguments, bool is_quiet) {
    QProcess process;
    if (!is_quiet) process.setProcessChannelMode(QProcess::ForwardedOutputChannel);
    const double begin = now_ms();
    process.start(QCoreApplication::applicationDirPath() + "/" + name, arguments);
    process.waitForFinished(-1);
    return process.exitStatus() == QProcess::NormalExit && process.exitCode() == 0
               ? now_ms() - begin
               : -1;
}

void measure_all() {
    std::puts("| | goal | measured |\n|---|---|---|");
    measure_frames();
    const QTemporaryDir directory;
    run_program("gui_goals", {"--large", shown(write_trace(directory, {30'500, 2, 10}))}, false);
    const std::vector<Lesson> lessons = list_lessons(simulator());
    const QString lesson = lessons.front().path;
    print_row("G8",
              "start to the first frame of a lesson: ≤ 500 ms",
              fmt::format("{:.0f} ms", run_program("gui_goals", {"--first-frame", lesson}, true)));
    run_program("gui_goals", {"--class", shown(story_path("leader-crash"))}, false);
    qputenv("QT_QPA_PLATFORM", "offscreen");
    constexpr const char* tested[][3] = {
        {"G10", "the same moment gives the same picture", "*SameMoment*:*GoldenPictures"},
        {"G11", "play, step and seek give the same state", "*SeekingPlayingAndStepping*"},
        {"G12", "contrasts, and distances for colour-blind eyes", "PaletteTest.*"},
        {"G13",
         "every command has an effect; every object is accessible",
         "*EveryCommand*:*EveryObject*"},
        {"G14",
         "all texts translated, none clipped",
         "LanguageTest.*:*AreReadable*:*FitsInPortuguese"}};
    for (const auto& [id, goal, filter] : tested) {
        const bool passes =
            run_program("gui_test", {QString("--gtest_filter=") + filter}, true) >= 0;
        print_row(id, goal, passes ? "its tests pass" : "its tests FAIL");
    }
    print_row("G16",
              "all tests of the window: ≤ 60 s",
              fmt::format("{:.0f} s", run_program("gui_test", {}, true) / 1000));
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** argv) {
    if (!qEnvironmentVariableIsSet("DISPLAY")) qputenv("QT_QPA_PLATFORM", "offscreen");
    const QApplication application(argc, argv);
    glasslog::gui::use_style();
    const std::string mode = argc == 3 ? argv[1] : "";
    if (mode == "--large") glasslog::gui::measure_large_trace(argv[2]);
    if (mode == "--first-frame") glasslog::gui::show_first_frame(argv[2]);
    if (mode == "--class") glasslog::gui::measure_class(argv[2]);
    if (mode == "--students") glasslog::gui::be_class(QUrl(argv[2]));
    if (mode.empty()) glasslog::gui::measure_all();
    return 0;
}
