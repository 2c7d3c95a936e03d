#include "gui/page/state.hpp"

#include "core/base/text/json.hpp"
#include "core/timeline/query/explanation.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/inspection.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/text/offers.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/scene/page_layout.hpp"
#include "sim/faults/fault_kind.hpp"

#include <algorithm>

namespace glasslog::page {
namespace {

using gui::Session;

std::string clock_json(const Session& session) {
    const gui::Run& run = session.run();
    const Instant end = run.head().end == Instant::never() ? run.edge() : run.head().end;
    return JsonObject()
        .value("time", session.time().nanoseconds())
        .value("end", end.nanoseconds())
        .text("text", gui::short_time_text(session.time(), session.tr))
        .done();
}

std::string stop_json(const Session& session) {
    const gui::LessonState lesson = session.lesson();
    if (lesson.stop == nullptr) return "null";
    const std::vector<std::string>& highlights = lesson.stop->highlights;
    const auto detail =
        std::ranges::find_if(highlights, [](const std::string& id) { return !gui::node_in(id); });
    const std::string id = detail == highlights.end() ? "" : *detail;
    return JsonObject()
        .value("number", lesson.number)
        .value("count", lesson.count)
        .text("text", session.tr(lesson.stop->text))
        .text("suggestion", session.tr(session.suggestion()))
        .text("detail", gui::kind_in(id) == "hw" ? "log" + id.substr(2) : id)
        .done();
}

std::string question_json(Session& session) {
    const gui::LessonState lesson = session.lesson();
    if (lesson.question == nullptr) return "null";
    const gui::Answers& answers = *session.answers();
    const auto choice_json = [&](const gui::Bilingual& choice) {
        return json_string(session.tr(choice));
    };
    JsonObject question;
    question.text("text", session.tr(lesson.question->text))
        .json("choices", json_array(lesson.question->choices, choice_json));
    if (answers.prediction) question.value("prediction", *answers.prediction);
    if (lesson.is_revealed) question.value("right", lesson.question->right);
    return question.done();
}

// The outcome of an offer is listed once its end was seen.
std::string offer_json(const Session& session, const std::string& offer) {
    const auto index = session.branch_of(offer);
    const gui::Branch* const tried = index ? &session.branches()[*index] : nullptr;
    const bool is_known =
        tried != nullptr && tried->is_ended() && tried->seen >= tried->run().story_end();
    JsonObject out;
    out.text("text", offer_text(offer, session.run().head(), session.tr))
        .value("is_current", offer == session.run().head().change);
    if (is_known) out.value("holds", tried->run().all().scenario->is_held == true);
    return out.done();
}

std::string verdict_json(const Session& session) {
    const std::string text = session.result();
    if (text.empty()) return "null";
    const gui::Run& run = session.run();
    const auto cause = run.loss() ? run.loss() : run.violation();
    return JsonObject()
        .text("text", text)
        .value("is_bad", session.is_result_bad())
        .text("reason", session.tr(run.loss_reason()))
        .text("id", cause ? gui::event_id("event", *cause) : "")
        .done();
}

std::string causes_json(const Session& session, trace::EventId id) {
    const trace::Timeline& timeline = session.run().timeline();
    if (!timeline.find(id)) return "[]";
    std::vector<trace::EventId> causes = trace::main_causes(timeline, id);
    causes.push_back(id);
    return json_array(causes, [&](trace::EventId cause) {
        const trace::Event& event = timeline.events()[*timeline.find(cause)];
        return JsonObject()
            .text("id", gui::event_id("event", cause))
            .text("text", gui::event_line(event, session.run().all(), session.tr))
            .done();
    });
}

std::string actions_json(const Session& session) {
    std::vector<std::string> actions;
    const auto add = [&](const std::string& label, const std::string& step) {
        actions.push_back(JsonObject().text("label", label).text("step", step).done());
    };
    // A finger that aims at the star of a leader hits its partition.
    if (const auto partition = gui::partition_in(session.selected)) {
        const auto* const leader = trace::leader_of(gui::replicas_of(session.now(), *partition));
        const std::string name = leader == nullptr ? "" : session.now().node_name(leader->node);
        const std::string crash = sim::fault_step_text(sim::kind_of(sim::Crash{}), {&name, 1}, {});
        if (!name.empty()) add(session.tr("Crash the leader, %1", name), crash);
    }
    for (const gui::Fault& fault : gui::faults()) {
        if (const auto step = step_of(fault, session.now(), session.selected, session.tr))
            add(session.tr(fault.label), *step);
    }
    for (const std::string& step : gui::setting_steps(session.now(), session.selected))
        add(step.substr(step.rfind(' ') + 1), step);
    return json_array(actions);
}

// Causes need a pass over the run, so they are left out while time passes.
std::string selection_json(const Session& session, Activity activity) {
    const gui::Inspection found =
        inspect(session.run(), session.now(), session.selected, session.tr);
    if (found.title.empty()) return "null";
    const auto fact_json = [](const gui::Fact& fact) {
        return JsonObject().text("name", fact.name).text("value", fact.value).done();
    };
    return JsonObject()
        .text("id", session.selected)
        .text("title", found.title)
        .json("facts", json_array(found.facts, fact_json))
        .json("causes", activity.is_moving ? "[]" : causes_json(session, found.event))
        .json("actions", activity.is_following ? "[]" : actions_json(session))
        .text("refusal", session.act_refusal())
        .done();
}

// The text `about` has the answers, so it is hidden until then.
bool is_lesson_finished(const Session& session) {
    if (!session.run().head().task.en.empty()) return session.is_solved();
    return session.is_at_end() && !session.is_changed();
}

}  // namespace

std::string state_json(Session& session, Activity activity) {
    const gui::Run& run = session.run();
    const gui::Origin& origin = session.branch().origin();
    const auto shows = [&](const char* pane) { return gui::shows_pane(run, session.time(), pane); };
    const auto offer = [&](const std::string& text) { return offer_json(session, text); };
    return JsonObject()
        .json("clock", clock_json(session))
        .value("speed", session.speed_index())
        .text("title", session.tr(run.head().title))
        .text("about", is_lesson_finished(session) ? session.tr(run.head().about) : "")
        .text("task", session.tr(run.head().task))
        .text("change", run.head().change)
        .text("problem", session.problem())
        .text("text", scenario_text(origin))
        .text("acts", gui::scenario_text({.acts = origin.acts}))
        .json("stop", stop_json(session))
        .json("question", question_json(session))
        .json("offers", json_array(session.offers(), offer))
        .json("verdict", verdict_json(session))
        .json("selection", selection_json(session, activity))
        .text("heal", gui::join(session.heal_steps(), "\n"))
        .value("branches", session.branches().size())
        .value("discarded_count", activity.discarded_count)
        .value("can_undo", origin.parent.has_value())
        .value("is_changed", session.is_changed())
        .value("is_finished", is_lesson_finished(session))
        .value("is_branching", session.is_branching())
        .value("has_map", shows("map"))
        .value("has_diagram", session.has_diagram())
        .value("has_details",
               shows("logs") || shows("groups") || shows("transactions") || shows("quorum") ||
                   shows("zookeeper") || shows("failover"))
        .value("is_loading", activity.is_loading)
        .value("is_moving", activity.is_moving)
        .value("is_following", activity.is_following)
        .done();
}

std::string portuguese_json() {
    const auto all = gui::catalogs();
    const auto catalog = std::ranges::find(all, gui::Language::portuguese, &gui::Catalog::language);
    JsonObject texts;
    for (const gui::Translation& one : catalog->texts) {
        const std::string key =
            one.form == -1 ? one.english : fmt::format("{}:{}", one.form, one.english);
        texts.text(key, one.text);
    }
    std::vector<std::string> forms;
    for (std::uint64_t count = 0; count < 200; ++count)
        forms.push_back(std::to_string(catalog->plural_form(count)));
    return JsonObject().json("texts", texts.done()).json("forms", json_array(forms)).done();
}

}  // namespace glasslog::page
