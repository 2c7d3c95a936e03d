#include "gui/window/talk/slide_texts.hpp"

#include "gui/stage/model/moment_text.hpp"
#include "gui/workshop/gestures/inventory.hpp"
#include "gui/workshop/settings.hpp"
#include "sim/language/setup.hpp"

#include <QString>

#include <functional>

namespace glasslog::gui::talk {
namespace {

// This is simulated time. The clicks on a stepper follow each other within it.
constexpr Duration repeat_interval_max = Duration::seconds(1);

std::string with_capital(const std::string& text) {
    const QString all = QString::fromStdString(text);
    return (all.left(1).toUpper() + all.mid(1)).toStdString();
}

Slide slide_with(const std::string& title, const std::string& sentence, const std::string& note) {
    Slide slide{with_capital(title), with_capital(sentence)};
    slide.notes.push_back(note.empty() ? slide.sentence : note);
    return slide;
}

// Describes the step of a gesture that the user has asked for.
struct GestureWriter {
    std::optional<Slide> operator()(const auto& /*step*/) const { return std::nullopt; }

    std::optional<Slide> operator()(const sim::SendStep& step) const {
        return slide_with(tr("New records"),
                          tr("%1 sends to its topic.", name(step.producer)),
                          tr("Each record goes to the end of a partition. Equal keys go to the "
                             "same partition, and keep their order."));
    }

    std::optional<Slide> operator()(const sim::AddTopicStep& step) const {
        return slide_with(tr("A new topic"),
                          tr("The topic %1 has been created.", name(step.topic.name)),
                          tr("Each topic has its own partitions, and its own offsets."));
    }

    std::optional<Slide> operator()(const sim::AddLoadStep& step) const {
        if (!workshop::is_producer(step.load)) return std::nullopt;
        return slide_with(tr("A new producer"),
                          tr("%1 has been added.", name(step.load.client)),
                          tr("Many producers can write to one topic without knowing each other."));
    }

    std::optional<Slide> operator()(const sim::GrowStep& step) const {
        return slide_with(
            tr("More partitions"),
            tr("The topic %1 now has %2 partitions.", name(step.topic), step.partitions),
            tr("Old records stay where they are. From now on, a key may go to another partition."));
    }

    std::optional<Slide> operator()(const sim::SpreadStep& step) const {
        if (step.topic == offsets_topic) return std::nullopt;
        return slide_with(
            tr("Replicas"),
            tr("The replication factor of %1 is now %2.", name(step.topic), step.replicas),
            tr("Each replica of a partition is on another broker. One leads, and the others "
               "copy."));
    }

    std::optional<Slide> operator()(const sim::SeekStep& step) const {
        return slide_with(tr("A bookmark moves"),
                          tr("The group continues at offset %1.", step.offset),
                          tr("Reading does not remove a record, so a group can read it again."));
    }

    std::optional<Slide> operator()(const sim::RemoveStep& step) const {
        if (step.what == sim::RemoveStep::What::node) return std::nullopt;
        const std::string removed = name(step.name);
        return slide_with(tr("%1 removed", removed), tr("%1 has been removed.", removed), "");
    }

    std::optional<Slide> operator()(const sim::SetTopicStep& step) const {
        return setting(step.topic, step.configs);
    }

    std::optional<Slide> operator()(const sim::SetLoadStep& step) const {
        return setting(step.load, step.options);
    }

    std::optional<Slide> operator()(const sim::SetBrokerStep& step) const {
        return setting(step.broker.empty() ? "Cluster" : step.broker, step.configs);
    }

    Slide setting(const std::string& owner, const sim::Settings& settings) const {
        std::vector<std::string> keys;
        std::vector<std::string> values;
        std::string meanings;
        for (const auto& [key, value] : settings) {
            keys.push_back(key);
            values.push_back(fmt::format("{}={}", key, value));
            if (const char* const meaning = workshop::plain_sentence_of(key))
                meanings += " " + tr(meaning);
        }
        return slide_with(
            name(owner) + ": " + join(keys, ", "),
            tr("%1 now has the setting %2.", name(owner), join(values, ", ")) + meanings,
            tr("Ask the audience what this will change, before you go on."));
    }

    std::string name(const std::string& actor) const { return cast.name_of(actor, tr); }

    const Cast& cast;
    const Translator& tr;
};

Subject subject_of(const Moment& moment) {
    Subject subject{Subject::Kind::node, {}, moment.node, moment.other};
    subject.record.partition = moment.partition;
    if (moment.kind == MomentKind::cut || moment.kind == MomentKind::healed)
        subject.kind = Subject::Kind::link;
    if (moment.kind == MomentKind::elected) subject.kind = Subject::Kind::replica;
    return subject;
}

// True if both moves begin with this kind of step, and agree in what `target` selects from it.
template <typename Step>
bool has_same_target(const workshop::Move& one, const workshop::Move& other, const auto& target) {
    if (one.steps.empty() || other.steps.empty()) return false;
    const Step* const first = std::get_if<Step>(&one.steps.front());
    const Step* const second = std::get_if<Step>(&other.steps.front());
    return first != nullptr && second != nullptr &&
           std::invoke(target, *first) == std::invoke(target, *second);
}

std::vector<std::string> load_and_keys(const sim::SetLoadStep& step) {
    std::vector<std::string> names{step.load};
    for (const auto& option : step.options)
        names.push_back(option.first);
    return names;
}

}  // namespace

Slide stop_slide(const Narration& narration, const sim::Block& block, const Translator& tr) {
    Slide slide{.title = tr("Step %1", narration.index + 1),
                .sentence = tr(narration.text),
                .stressed = tr(narration.stressed),
                .highlights = narration.highlights};
    for (const sim::Step& step : block.steps) {
        if (const auto* const beat = std::get_if<sim::BeatStep>(&step))
            slide.title = tr(Bilingual{beat->en, beat->pt});
        if (const auto* const note = std::get_if<sim::NoteStep>(&step))
            slide.notes.push_back(tr(Bilingual{note->en, note->pt}));
    }
    if (slide.notes.empty()) slide.notes.push_back(slide.sentence);
    if (const std::optional<Question>& question = narration.question) {
        slide.quiz = Quiz{tr(question->text), {}, question->right, narration.is_revealed};
        for (const Bilingual& choice : question->choices)
            slide.quiz->choices.push_back(tr(choice));
        slide.notes.push_back(tr("The right answer is %1", slide.quiz->answer()));
    }
    if (!narration.suggestion.en.empty())
        slide.notes.push_back(tr("To show live in Glasslog: %1", tr(narration.suggestion)));
    return slide;
}

Slide result_slide(const LessonRun& run, const LessonRun::Result& result, const Translator& tr) {
    const trace::ScenarioHead& head = run.head();
    BandSentence sentence = run.sentence_about(result, tr);
    if (const auto offer = run.taken_offer(); offer && result.is_held)
        sentence.text += " " + tr(run.offer_name(*offer));
    const bool is_unsolved = run.kind() == LessonKind::exercise && !result.is_held;
    const Bilingual note =
        is_unsolved ? Bilingual{head.task, head.task_pt} : Bilingual{head.about, head.about_pt};
    Slide slide = slide_with(tr("Result"), sentence.text, tr(note));
    slide.stressed = sentence.stressed;
    slide.stress = sentence.stress;
    if (!is_unsolved) return slide;
    slide.quiz = Quiz{.text = tr("Which change prevents this?"),
                      .solution = tr(Bilingual{head.about, head.about_pt})};
    for (std::size_t i = 0; i < head.offers.size(); ++i)
        slide.quiz->choices.push_back(tr(run.offer_name(i)));
    return slide;
}

Slide slide_before_change(const Translator& tr) {
    return slide_with(tr("The cluster"), tr("This is the cluster before the change."), "");
}

Slide opening_slide(const StageModel& model, const Translator& tr) {
    // A lesson about ZooKeeper alone has neither brokers nor producers to introduce.
    if (model.brokers.empty()) return slide_before_change(tr);
    return slide_with(tr("The cluster"),
                      tr(plural("At first, the cluster has %1 broker.",
                                "At first, the cluster has %1 brokers.",
                                model.brokers.size())),
                      tr("Producers are on the left, and consumers on the right. The brokers in "
                         "the middle store the records."));
}

Slide moment_slide(const Moment& moment, const Workshop& run, const Translator& tr) {
    const Cast& cast = run.model().cast;
    const Explanation why = run.why(subject_of(moment), tr);
    Slide slide = slide_with(label_of(moment, cast, tr),
                             sentence_of(moment, cast, tr),
                             with_capital(why.title) + ". " + why.summary);
    slide.moment = moment;
    slide.stressed = cast.name_of(moment.node, tr);
    if (color_of(moment) == Color::harm) slide.stress = Color::band_harm;
    for (const Cause& cause : why.causes) {
        const bool is_rule_of_kafka = !cause.time;
        if (is_rule_of_kafka) slide.notes.push_back(cause.text);
    }
    return slide;
}

std::optional<Slide> gesture_slide(const workshop::Move& move,
                                   const Workshop& run,
                                   const Translator& tr) {
    if (move.steps.empty()) return std::nullopt;
    const bool is_removal = std::holds_alternative<sim::RemoveStep>(move.steps.back());
    const sim::Step& asked = is_removal ? move.steps.back() : move.steps.front();
    return std::visit(GestureWriter{run.model().cast, tr}, asked);
}

bool is_repeat(const workshop::Move& earlier, const workshop::Move& later) {
    if (has_same_target<sim::SendStep>(earlier, later, &sim::SendStep::producer)) return true;
    if (later.time - earlier.time > repeat_interval_max) return false;
    return has_same_target<sim::GrowStep>(earlier, later, &sim::GrowStep::topic) ||
           has_same_target<sim::SpreadStep>(earlier, later, &sim::SpreadStep::topic) ||
           has_same_target<sim::SeekStep>(earlier, later, &sim::SeekStep::group) ||
           has_same_target<sim::SetLoadStep>(earlier, later, load_and_keys);
}

}  // namespace glasslog::gui::talk
