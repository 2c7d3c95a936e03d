#pragma once

// Plays a lesson once, and applies the rules to each of its stops in both languages.

#include "gui/app/lesson/lesson_run.hpp"
#include "gui/stage/layout/stage_layout.hpp"
#include "gui/workshop/workshop.hpp"
#include "sim/checkers/parse.hpp"
#include "tests/gui/app/app_lab.hpp"
#include "tests/gui/course/word_rules.hpp"

#include <map>

namespace glasslog::gui::rules {

// Returns the room that the screen of a lesson leaves for the stage, on a laptop and on a
// projector.
inline std::vector<Size> measure_rooms() {
    RecordingPlatform platform;
    App app(platform, {});
    app.open_lesson("restaurant");
    std::vector<Size> rooms;
    for (const Size window : {Size{1366, 768}, Size{1920, 1080}}) {
        app.resize(window);
        app.update();
        for (const Panel& panel : app.frame().panels) {
            if (panel.id == "lesson") rooms.push_back(panel.place.size());
        }
    }
    CHECK(rooms.size() == 2, "the lesson has no stage");
    return rooms;
}

template <typename Step>
const Step* step_in(const sim::Block& block) {
    for (const sim::Step& step : block.steps) {
        if (const auto* const found = std::get_if<Step>(&step)) return found;
    }
    return nullptr;
}

class Review {
public:
    // `later` has the names of the lessons whose terms this one must not use.
    Review(std::string name, std::set<std::string> later)
        : name_(std::move(name)), later_(std::move(later)) {}

    // Returns one line for each flaw, after the stops and languages that have it.
    std::string of(const std::string& text) {
        const auto lesson = sim::parse_scenario(text, name_);
        auto opened = Workshop::open(text);
        if (!opened) return opened.error().text();
        if (!lesson->stage) return "it has no stage line";
        lesson_ = *lesson;
        run_ = std::move(*opened);
        run_->ignore_real_time();
        run_->set_layer(run_->first_layer());
        if (review_stops()) {
            review_whole();
            is_lesson() ? review_workshop() : review_verdict(text);
        }
        std::string report;
        for (const auto& [flaw, places] : flaws_)
            report += fmt::format("[{}] {}\n", join({places.begin(), places.end()}, ", "), flaw);
        return report;
    }

private:
    struct Edition {
        Translator tr;
        Names names;
        std::string sentences = {};
    };

    bool is_lesson() const { return lesson_.twin_of.empty() && lesson_.task.empty(); }

    void note(const std::string& place, const Flaws& flaws) {
        for (const std::string& flaw : flaws)
            flaws_[flaw].insert(place);
    }

    bool play_until(const auto& is_there) {
        for (int frame = 0; frame < 2'000; ++frame) {
            run_->advance(Duration::milliseconds(250));
            if (!run_->catching_up() && is_there()) return true;
        }
        return false;
    }

    Scene picture(Size room, Translator tr, const std::vector<std::string>& highlights) const {
        Easing easing;
        easing.is_reduced = true;
        StageView view{.layer = run_->first_layer(), .highlights = highlights};
        Surface surface{.scene = Scene(room, Color::ground), .tr = tr, .easing = easing};
        const Box box{0, 0, room.width, room.height};
        surface.scene.resize({room.width, lay_out_stage(surface, box, run_->model(), view, {})});
        return std::move(surface.scene);
    }

    bool review_stops() {
        std::size_t index = 0;
        for (const sim::Block& block : lesson_.blocks) {
            if (step_in<sim::SayStep>(block) == nullptr) continue;
            const std::string stop = std::to_string(index + 1);
            if (index > 0) run_->go_on();
            if (!play_until(
                    [&] { return run_->is_at_stop() && run_->narration()->index == index; })) {
                note(stop, {"the run does not reach this stop"});
                return false;
            }
            review_stop(stop, block);
            ++index;
        }
        return true;
    }

    void review_stop(const std::string& stop, const sim::Block& block) {
        static const std::vector<Size> rooms = measure_rooms();
        for (const Language language : {Language::english, Language::portuguese}) {
            if (!editions_.contains(language.code))
                editions_.emplace(language.code,
                                  Edition{language, {lesson_, run_->model().cast, language}});
        }
        const Narration& narration = *run_->narration();
        for (auto& [code, edition] : editions_) {
            const std::string place = fmt::format("{} {:.2}", stop, code);
            const Scene shown = picture(rooms[0], edition.tr, narration.highlights);
            Flaws flaws = layout_flaws(shown, rooms[0]);
            if (flaws.empty())
                flaws = layout_flaws(picture(rooms[1], edition.tr, narration.highlights), rooms[1]);
            note(place, flaws);
            note(place, edition.names.missing_objects(edition.tr(narration.text), shown));
            review_words(place + " picture", words_in(shown), edition);
            edition.sentences += edition.tr(narration.text) + " ";
        }
        review_texts(stop, block);

        // A ring around something else is no change.
        Scene plain = picture(rooms[0], {}, {});
        if (plain == previous_ && step_in<sim::AskStep>(block) == nullptr)
            note(stop, {"nothing has changed in the picture, and nothing is asked"});
        previous_ = std::move(plain);
    }

    void review_texts(const std::string& stop, const sim::Block& block) {
        const Narration& narration = *run_->narration();
        review_text(stop + " say", narration.text);
        if (narration.text.pt == narration.text.en)
            note(stop + " say", {"it is missing in a language"});
        review_text(stop + " beat", run_->beats()[narration.index]);
        if (!narration.suggestion.en.empty()) review_text(stop + " try", narration.suggestion);
        if (step_in<sim::AskStep>(block) != nullptr) {
            review_text(stop + " ask", narration.question->text);
            for (const Bilingual& choice : narration.question->choices)
                review_text(stop + " ask", choice);
        }
        // Notes are for the speaker, who may look ahead.
        const auto* const notes = step_in<sim::NoteStep>(block);
        if (notes == nullptr ? is_lesson() : notes->pt.empty())
            note(stop + " note", {"it is missing in a language"});
    }

    void review_text(const std::string& place, const Bilingual& text) {
        if (text.en.empty() || text.pt.empty()) return note(place, {"it is missing in a language"});
        for (const auto& [code, edition] : editions_)
            review_words(fmt::format("{} {:.2}", place, code), edition.tr(text), edition);
    }

    void review_words(const std::string& place, const std::string& words, const Edition& edition) {
        note(place, edition.names.foreign_names(words));
        note(place, early_terms(words, later_, edition.tr));
    }

    void review_whole() {
        review_text("title", {lesson_.title, lesson_.title_pt});
        for (const sim::Homework& one : lesson_.homework) {
            review_text("homework", {one.task, one.task_pt});
            review_text("homework", {one.answer, one.answer_pt});
        }
        if (!lesson_.task.empty()) review_text("task", {lesson_.task, lesson_.task_pt});
        if (is_lesson() && lesson_.homework.empty()) note("homework", {"it is missing"});
        for (const sim::LoadSpec& load : sim::with_additions(lesson_).loads) {
            if (!run_->model().cast.icon_of(load.client))
                note("actors", {"'" + load.client + "' has no actor with an icon"});
        }
        for (const auto& [code, edition] : editions_)
            note("terms", untaught_terms(name_, edition.sentences, edition.tr));
    }

    // The last step of a twin or an exercise says why it has failed.
    void review_verdict(const std::string& text) {
        LessonRun run(text, std::move(run_));
        run.go_on();
        for (int frame = 0; frame < 2'000 && run.result() == nullptr; ++frame)
            run.advance(Duration::milliseconds(250));
        if (run.result() == nullptr || run.result()->is_held)
            return note("verdict", {"it does not fail"});
        const Phrase& reason = run.result()->reason;
        const Cast& cast = run.workshop().model().cast;
        const Bilingual verdict{cast.text_of(reason, {}),
                                cast.text_of(reason, Language::portuguese)};
        review_text("verdict", verdict);
        const bool has_condition = join(reason.arguments, " ").find('(') != std::string::npos;
        if (has_condition || find_translation(Language::portuguese, reason.pattern) == nullptr)
            note("verdict", {"'" + verdict.en + "' is not a translated sentence"});
    }

    // This is what "Play with this cluster" does.
    void review_workshop() {
        run_->leave_lesson();
        play_until([] { return true; });
        const auto first_server = [this] {
            const StageModel& model = run_->model();
            return model.brokers.empty() ? model.voters.at(0).node : model.brokers[0].node;
        };
        const StageNode server = first_server();
        const auto switched = run_->apply(gestures::Switch{server.name, !server.is_up()});
        if (!switched) return note("workshop", {switched.error().text()});
        if (!play_until([&] { return first_server().is_up() != server.is_up(); }))
            note("workshop", {"the switch of a server has no effect"});
        if (const auto error = Workshop::error_in(run_->text())) note("workshop", {error->text()});
    }

    std::string name_;
    std::set<std::string> later_;
    sim::Scenario lesson_;
    std::unique_ptr<Workshop> run_;
    std::map<std::string_view, Edition> editions_;  // by the code of the language
    Scene previous_;
    std::map<std::string, std::set<std::string>> flaws_;  // with their places
};

}  // namespace glasslog::gui::rules
