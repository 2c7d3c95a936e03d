// The part of the WebAssembly module for the layout Debug; gui/page/web/debug calls it. One
// instance has the Player. Others run the simulator in workers, so that a long run or a failed
// CHECK does not stop the page.

#include "core/trace/file/reader.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "gui/page/player.hpp"
#include "gui/page/script.hpp"
#include "gui/page/state.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/run/run.hpp"

#include <functional>
#include <map>
#include <memory>
#include <utility>

// Functions of the script. They copy the bytes before they return.
extern "C" {
// Receives the next bytes of the trace.
[[clang::import_module("page"), clang::import_name("trace")]]
void send_trace(const std::uint8_t* bytes, std::size_t size);

// Ends the call, and the instance with it, because the run has more events than the page can keep.
[[clang::import_module("page"), clang::import_name("give_up")]]
void give_up();

// Starts a worker with the scenario, and returns the number of that run for feed() and end_run().
// pause_ms: the time at which it waits for resume_run(); -1: it runs to the end.
[[clang::import_module("page"), clang::import_name("start_run")]]
int start_run(const char* scenario, std::size_t size, double pause_ms);

// Continues with a scenario that has further `branch` lines after the pause.
[[clang::import_module("page"), clang::import_name("resume_run")]]
void resume_run(const char* scenario, std::size_t size, int run);

// Ends the worker if it still runs.
[[clang::import_module("page"), clang::import_name("stop_run")]]
void stop_run(int run);
}

namespace glasslog::page {
namespace {

constexpr std::size_t block_events = 2048;

// The page has little room for an error, so a long list of expected words is left out. Beside a
// hint, which usually names the word that was meant, the list must be shorter still.
InputError shortened(const InputError& error) {
    InputWording parts = wording_of(error);
    const std::size_t expected_size_max = error.hint.empty() ? 120 : 40;
    if (error.expected.size() > expected_size_max) parts.expected = {};
    return parts.at(error.where, error.line, error.column);
}

Expected<sim::Scenario, InputError> runnable_scenario(std::string_view text) {
    sim::Scenario scenario = TRY(sim::parse_scenario(text, "scenario"));
    TRY(sim::check_without_guests(scenario, "scenario", phrase("a browser cannot run guests")));
    return scenario;
}

// The reply is the error; empty if the scenario is valid.
std::optional<sim::Scenario> parse(std::string_view text) {
    auto scenario = runnable_scenario(text);
    reply(scenario ? "" : shortened(scenario.error()).text());
    return scenario ? std::optional(std::move(*scenario)) : std::nullopt;
}

class ScriptSink final : public trace::Sink {
public:
    Expected<void, IoError> write(ByteView frame) override {
        send_trace(frame.data(), frame.size());
        return {};
    }
};

class WorkerSource;
using Workers = std::map<int, WorkerSource*>;

// The trace that a worker writes. It is in `workers` while it exists.
class WorkerSource final : public gui::Source {
public:
    WorkerSource(Workers& workers, const std::string& scenario, std::int64_t pause_ms)
        : workers_(workers),
          scenario_(scenario),
          pause_ms_(pause_ms),
          run_(start_run(scenario.data(), scenario.size(), double(pause_ms))) {
        workers_[run_] = this;
    }

    ~WorkerSource() override {
        workers_.erase(run_);
        stop_run(run_);
    }

    bool is_paused_at(const std::string& scenario, std::int64_t pause_ms) const {
        return scenario == scenario_ && pause_ms == pause_ms_;
    }

    // Returns false, and stays paused, unless the scenario only adds later branches.
    bool resume(const std::string& scenario) {
        if (batch_.is_ended || !scenario.starts_with(scenario_)) return false;
        const gui::Origin added = gui::origin_of(scenario.substr(scenario_.size()));
        const Instant pause = Instant() + Duration::milliseconds(pause_ms_);
        if (!added.scenario.empty() || added.acts.empty() || added.acts.front().time <= pause)
            return false;
        added_ = scenario_text(added);
        first_added_ns_ = (added.acts.front().time - Instant()).nanoseconds();
        resume_run(scenario.data(), scenario.size(), run_);
        return true;
    }

    void feed(ByteView bytes) {
        reader_.feed(bytes);
        for (auto event = reader_.next(); event && *event; event = reader_.next())
            batch_.events.push_back(std::move(**event));
    }

    void end(std::string_view problem) {
        batch_.problem = problem;
        batch_.is_ended = true;
    }

    gui::Batch take() override {
        batch_.header = reader_.header();
        if (batch_.header) add_branches(*batch_.header);
        return std::exchange(batch_, {});
    }

    bool may_be_endless() const override { return false; }

private:
    // A paused run has written its header before it got the branches with which it resumes.
    void add_branches(trace::TraceHeader& header) const {
        header.configuration += added_;
        if (header.scenario && header.scenario->first_branch_ns < 0)
            header.scenario->first_branch_ns = first_added_ns_;
    }

    Workers& workers_;
    std::string scenario_;
    std::string added_;  // the lines that the header does not have
    std::int64_t first_added_ns_ = -1;
    std::int64_t pause_ms_;
    int run_;
    trace::TraceReader reader_;
    gui::Batch batch_;
};

}  // namespace

// What the first instance keeps between calls.
struct Page {
    std::unique_ptr<gui::Source> simulate(const std::string& scenario) {
        std::unique_ptr<WorkerSource> source = std::move(prepared);
        if (source && source->resume(scenario)) return source;
        source.reset();
        return std::make_unique<WorkerSource>(workers, scenario, -1);
    }

    void prepare(const std::string& scenario, Instant until) {
        const std::int64_t pause_ms = (until - Instant()).milliseconds();
        if (prepared && prepared->is_paused_at(scenario, pause_ms)) return;
        prepared.reset();
        prepared = std::make_unique<WorkerSource>(workers, scenario, pause_ms);
    }

    Workers workers;
    std::unique_ptr<WorkerSource> prepared;
    Player player{std::bind_front(&Page::simulate, this), std::bind_front(&Page::prepare, this)};
};

// What the instance of a worker keeps between calls.
struct Simulation {
    // The page shows a run as soon as it has the first stop, or the last branch.
    void see(const trace::Event& event) {
        if (++event_count > kept_events_max) give_up();
        const bool is_awaited = event.time > awaited;
        if (is_awaited) awaited = Instant::never();
        if (event.kind.value() == trace::kinds::Said::kind.number)
            awaited = std::min(awaited, event.time);
        if (run && (is_awaited || event_count % block_events == 0)) run->flush();
    }

    ScriptSink sink;
    std::size_t event_count = 0;
    Instant awaited = Instant::never();
    std::optional<sim::Run> run;
};

extern "C" {

// --- the simulator

// The reply is the error of the scenario; empty if it is valid. Returns true if it is staged.
[[clang::export_name("check")]]
bool check_scenario(const char* text, std::size_t size) {
    const auto scenario = parse({text, size});
    return scenario && scenario->stage;
}

// Returns the line of the scenario's error, and replies with its message. The reply is empty if the
// scenario is valid.
[[clang::export_name("find_error")]]
std::int32_t find_error(const char* text, std::size_t size, Page* page) {
    const auto scenario = runnable_scenario({text, size});
    const gui::Translator tr = page->player.tr();
    reply(scenario ? "" : tr(wording_of(shortened(scenario.error())).message()));
    return scenario ? 0 : scenario.error().line;
}

// Returns null if the scenario is invalid, with the reply of check(). seed: -1 for that of the
// scenario. has_trace: the run calls trace().
[[clang::export_name("begin")]]

Simulation* begin_run(const char* text, std::size_t size, std::int64_t seed, bool has_trace) {
    const auto scenario = parse({text, size});
    if (!scenario) return nullptr;
    auto made = std::make_unique<Simulation>();
    sim::RunOptions options;
    if (has_trace) {
        options.sink = &made->sink;
        options.observe = std::bind_front(&Simulation::see, made.get());
    }
    made->run.emplace(*scenario,
                      seed < 0 ? scenario->seed : std::uint64_t(seed),
                      std::move(options));
    return made.release();
}

[[clang::export_name("run_until")]]
void run_until(Simulation* simulation, double time_ms) {
    simulation->run->run_until(Instant() + Duration::milliseconds(std::int64_t(time_ms)));
    simulation->run->flush();
}

// Runs to the end with the branches of this text, and frees the simulation. Returns true with the
// report of `glasslog sim run --json` as the reply, or false with the reply of check().
[[clang::export_name("finish")]]
bool finish_run(const char* text, std::size_t size, Simulation* given) {
    const std::unique_ptr<Simulation> simulation(given);
    auto scenario = parse({text, size});
    if (!scenario) return false;
    if (!scenario->branches.empty())
        simulation->awaited = Instant() + scenario->branches.back().time;
    simulation->run->set_branches(std::move(scenario->branches));
    reply(report_json(simulation->run->finish()));
    return true;
}

// --- the Player; see player.hpp

// The page lives as long as the instance. The reply is the table of translations.
[[clang::export_name("create")]]
Page* create() {
    reply(portuguese_json());
    return std::make_unique<Page>().release();
}

[[clang::export_name("feed")]]

void feed(const std::uint8_t* bytes, std::size_t size, Page* page, int run) {
    if (page->workers.contains(run)) page->workers[run]->feed({bytes, size});
}

// The text is the problem; empty if the run is complete.
[[clang::export_name("end_run")]]
void end_run(const char* text, std::size_t size, Page* page, int run) {
    if (page->workers.contains(run)) page->workers[run]->end({text, size});
}

[[clang::export_name("command")]]
void command(const char* text, std::size_t size, Page* page) {
    page->player.run({text, size});
}

// If it returns true, the reply is the state.
[[clang::export_name("tick")]]
bool tick(Page* page, int elapsed_us) {
    if (!page->player.tick(Duration::microseconds(elapsed_us))) return false;
    reply(page->player.state());
    return true;
}

// Returns false if the picture has not changed.
[[clang::export_name("draw")]]

bool draw(Page* page, Pane pane, double width, double height, Canvas canvas) {
    const Drawing* const drawing = page->player.draw(pane, {width, height}, canvas);
    if (drawing == nullptr) return false;
    reply(*drawing);
    return true;
}

[[clang::export_name("objects")]]
void objects(Page* page, Pane pane) {
    reply(page->player.objects(pane));
}

[[clang::export_name("object_at")]]
void object_at(Page* page, Pane pane, double x, double y) {
    reply(page->player.object_at(pane, {x, y}));
}

// The x of a time on a timeline of this width, for the slider.
[[clang::export_name("x_of")]]
double x_of(Page* page, double width, double time_ns) {
    const gui::TimeAxis axis(page->player.session().time_view({width, 0}));
    return axis.x_of(Instant::from_nanoseconds(std::int64_t(time_ns)));
}
}

}  // namespace glasslog::page
