#include "gui/classroom/classroom.hpp"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr std::size_t frame_events_max = 64;

// A phone has two connections while it loads the page. All phones of an address may do that, greet
// and vote within one second. The sum stays below the 1024 files that a process can usually open.
constexpr os::WebLimits class_limits{.connections_max = 2 * students_max,
                                     .address_connections_max = 2 * address_students_max,
                                     .read_rate_bytes_max = 16 * 1024,
                                     .address_rate_max = 6 * address_students_max,
                                     .events_max = 10 * students_max};

Instant real_time() {
    const std::chrono::nanoseconds now = std::chrono::steady_clock::now().time_since_epoch();
    return Instant::from_nanoseconds(now.count());
}

int sum_of(const std::vector<int>& counts) {
    return std::reduce(counts.begin(), counts.end());
}

}  // namespace

Expected<void, IoError> Classroom::open(const std::string& page,
                                        std::optional<std::uint16_t> port) {
    auto server =
        os::WebServer::start({"0.0.0.0", port.value_or(usual_class_port)}, page, class_limits);
    if (!server) return port ? Unexpected{server.error()} : open(page, 0);
    server_ = std::move(*server);
    return {};
}

void Classroom::close() {
    if (!is_open()) return;
    room_.end();
    server_->send(room_.take_messages());
    server_.reset();
    room_ = {};
}

bool Classroom::poll(Session& session) {
    if (!is_open()) return false;
    const bool is_loading = session.run().events().empty() && !session.branch().is_ended();
    if (!is_loading && !session.is_branching()) room_.show(view_of(session), real_time());
    serve();

    // Until a phone has voted, the hands that the teacher has counted stay.
    const std::vector<int> tally = room_.tally();
    Answers* const answers = session.answers();
    const bool has_new_votes = answers != nullptr && sum_of(tally) > 0 && answers->votes != tally;
    if (has_new_votes) answers->votes = tally;
    const std::string before = std::exchange(summary_, summary({}));
    return has_new_votes || summary_ != before;
}

void Classroom::serve() {
    for (const os::WebEvent& event : server_->take(frame_events_max))
        room_.receive(event);
    server_->send(room_.take_messages());
}

void Classroom::show(const ClassBallot& ballot) {
    if (!run_) run_ = std::make_shared<const SharedRun>();
    const std::string question =
        fmt::format("{}\n{} {}", ballot.title.en, ballot.round, ballot.question.en);
    room_.show({.run = run_,
                .lesson = lesson_,
                .question = ballot.choices.empty() ? "" : question,
                .choice_count = ballot.choices.size(),
                .is_revealed = ballot.is_closed,
                .ballot = ballot},
               real_time());
}

TeacherView Classroom::view_of(const Session& session) {
    const std::tuple key(lesson_, session.current(), session.branch().is_ended());
    if (std::exchange(run_key_, key) != key || !run_)
        run_ = std::make_shared<const SharedRun>(shared_run_of(session.branch()));
    const LessonState state = session.lesson();
    return {.run = run_,
            .lesson = lesson_,
            .time = session.time(),
            .speed = session.is_playing() ? session.speed() : 0,
            .selected = session.selected,
            .question = state.question == nullptr ? "" : state.question->text.en,
            .choice_count = state.question == nullptr ? 0 : state.question->choices.size(),
            .is_revealed = state.is_revealed};
}

std::string Classroom::show(const HandIn& hand_in, Session& session) {
    const auto& branches = session.branches();
    const auto base = std::ranges::find(branches, hand_in.base, [](const Branch& one) {
        return scenario_text(one.origin());
    });
    // There is no base after the teacher has changed the lesson.
    const bool has_base = base != branches.end();
    session.play(false);
    if (has_base) session.switch_to(std::size_t(base - branches.begin()));
    if (hand_in.is_change || !has_base) {
        session.add_run(hand_in.name, scenario_text(hand_in.origin));
    } else {
        // It never seeks forward, where the answer to a question could be seen.
        session.seek(std::min(session.time(), hand_in.origin.from - Duration::milliseconds(1)));
        if (!session.act_refusal().empty()) return session.act_refusal();
        Origin origin = hand_in.origin;
        origin.parent = session.current();
        session.add_branch(hand_in.name, std::move(origin));
    }
    room_.set_mode(ClassMode::follow);
    return {};
}

std::string Classroom::url(const std::string& host) const {
    return fmt::format("http://{}:{}{}", host, server_->port(), server_->path());
}

std::string Classroom::summary(Translator tr) const {
    const std::size_t phones = room_.phone_count();
    std::vector<std::string> parts{room_.mode() == ClassMode::free ? tr("Playing: %1", phones)
                                                                   : tr("Phones: %1", phones)};
    if (const auto tally = room_.tally(); !tally.empty())
        parts.push_back(tr("votes: %1", sum_of(tally)));
    if (room_.hand_in_count() > 0) parts.push_back(tr("handed in: %1", room_.hand_in_count()));
    return join(parts, " · ");
}

}  // namespace glasslog::gui
