#include "core/base/encoding/murmur2.hpp"
#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr int automatic_rates[] = {0, 1, 2, 5, 10};  // records in a second

Draft draft_of(const StageView& view, const std::string& producer) {
    const auto found = view.drafts.find(producer);
    return found == view.drafts.end() ? Draft() : found->second;
}

const StageTopic* topic_of(const StageModel& model, const StageProducer& producer) {
    const auto found = std::ranges::find(model.topics, producer.topic, &StageTopic::name);
    return found == model.topics.end() || found->partitions.empty() ? nullptr : &*found;
}

std::size_t partition_for(const std::string& key, const StageTopic& topic) {
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    return static_cast<std::size_t>(partition_of_key(as_bytes(key), count).value());
}

// Draws the form of one producer.
class ProducerForm {
public:
    ProducerForm(const Canvas& canvas, const StageProducer& producer)
        : canvas_(canvas),
          tr_(canvas.tr),
          producer_(producer),
          name_(producer.node.name),
          draft_(draft_of(canvas.view, name_)) {}

    void draw_tall(Box box) const;
    void draw_short(Box box) const;

private:
    std::function<void()> sending() const;
    void add_key(Box box) const;
    void add_value(Box box) const;
    void add_send(Box box) const;
    void draw_choice(Box box) const;
    void add_acks(Box box) const;

    // Adds the slider, and draws its value with the right end at `value_at`.
    void add_rate(Box box, Point value_at) const;

    const Canvas& canvas_;
    const Translator& tr_;
    const StageProducer& producer_;
    const std::string& name_;
    Draft draft_;
};

// The draft is read at the press, because Enter may follow a keystroke within one frame.
std::function<void()> ProducerForm::sending() const {
    return [apply = canvas_.actions.apply, &view = canvas_.view, name = name_] {
        const Draft draft = draft_of(view, name);
        apply(gestures::Send{name, draft.key, draft.value});
    };
}

void ProducerForm::add_key(Box box) const {
    Scene& scene = canvas_.scene;
    const std::string id = "key/" + name_;
    // The field draws no text of its own while there is a key, because a tile shows it.
    add_field(canvas_.surface,
              {.id = id,
               .box = box,
               .name = tr_("Key"),
               .press = sending(),
               .edit = [&drafts = canvas_.view.drafts,
                        name = name_](const std::string& text) { drafts[name].key = text; },
               .typing = {type::name, draft_.key.empty() ? tr_("key") : std::string(), 24}});
    canvas_.surface.controls.back().value = draft_.key;
    if (draft_.key.empty()) return;
    const Color color = color_of_key(draft_.key);
    Box chip = box.grown(-5);
    if (canvas_.surface.focused == id)
        return scene.rectangle({chip.x - 2, chip.y, 4, chip.height}, Look::solid(color, 2));
    const Letters letters{Color::on_key, 14, Weight::bold, Align::centre};
    chip.width = std::min(std::max(letters.width(draft_.key) + 16, 46.0), chip.width);
    scene.rectangle(chip, Look::solid(color, 7));
    draw_name(scene, chip.center(), draft_.key, letters, chip.width - 6);
}

void ProducerForm::add_value(Box box) const {
    const std::string hint =
        first_fitting({tr_("type a value"), tr_("value")}, type::body, box.width - 20);
    add_field(canvas_.surface,
              {.id = "value/" + name_,
               .box = box,
               .name = tr_("Value"),
               .value = draft_.value,
               .press = sending(),
               .edit = [&drafts = canvas_.view.drafts,
                        name = name_](const std::string& text) { drafts[name].value = text; },
               .typing = {type::body, hint}});
}

void ProducerForm::add_send(Box box) const {
    ButtonFace face{.style = ButtonStyle::main, .pixels = 16};
    if (box.width < box.height) face = {ButtonStyle::main, Icon::onward, ""};
    add_button(canvas_.surface,
               {.id = "send/" + name_,
                .box = box,
                .name = tr_("Send"),
                .refusal = canvas_.refusal_of(gestures::Send{name_, draft_.key, draft_.value}),
                .press = sending()},
               face);
}

void ProducerForm::draw_choice(Box box) const {
    Scene& scene = canvas_.scene;
    const StageTopic* const topic = topic_of(canvas_.model, producer_);
    const double room = box.width - 10;
    Letters letters{Color::accent, 15};
    scene.rectangle(box, Look::solid(Color::accent_pale, 9));
    if (topic == nullptr || draft_.key.empty()) {
        const std::string text =
            topic == nullptr ? tr_("no topic yet") : tr_("no key: any partition");
        draw_name(scene, box.center(), text, letters.centred(), room);
        return describe(canvas_.surface, "choice/" + name_, box, text);
    }
    const std::size_t index = partition_for(draft_.key, *topic);
    const auto formula = [&](const std::string& key) {
        return fmt::format("hash({}) mod {} = ", key, topic->partitions.size());
    };
    TextRun left{formula(draft_.key), letters};
    TextRun right{tr_("partition %1", index), {Color::accent, 15, Weight::bold}};
    describe(canvas_.surface, "choice/" + name_, box, left.text + right.text);
    if (width_of({left, right}) > room)
        left.letters.pixels = right.letters.pixels = type::pixels_min;
    if (width_of({left, right}) > room) right.text = std::to_string(index);
    if (width_of({left, right}) > room) {
        const double rest = room - width_of({{formula(""), left.letters}, right});
        left.text = formula(left.letters.elide(draft_.key, rest));
    }
    draw_runs(scene, box.center() - Point(width_of({left, right}) / 2, 0), {left, right});
}

void ProducerForm::add_acks(Box box) const {
    add_options(canvas_.surface,
                box,
                {.id = "acks/" + name_,
                 .name = "acks",
                 .texts = {"0", "1", "all"},
                 .chosen = std::size_t(producer_.acks.value_or(Acks::all)),
                 .choose = [apply = canvas_.actions.apply, name = name_](std::size_t index) {
                     apply(gestures::SetAcks{name, Acks(index)});
                 }});
    std::vector<Control>& controls = canvas_.surface.controls;
    for (std::size_t i = 0; i < 3; ++i)
        controls[controls.size() - 3 + i].refusal =
            canvas_.refusal_of(gestures::SetAcks{name_, Acks(i)});
}

void ProducerForm::add_rate(Box box, Point value_at) const {
    std::optional<int>& dragged = canvas_.view.dragged_rate;
    const int count = int(std::size(automatic_rates));
    const int rate = dragged ? automatic_rates[*dragged] : producer_.rate_per_second.value_or(0);
    const auto position = std::ranges::lower_bound(automatic_rates, rate) - automatic_rates;
    const std::string value = rate == 0 ? tr_.in_context("rate", "off") : fmt::format("{}/s", rate);
    add_slider(canvas_.surface,
               box,
               {.id = "rate/" + name_,
                .name = tr_("Automatic records in a second"),
                .value = value,
                .position = std::min(int(position), count - 1),
                .count = count,
                .preview = [&dragged](int to) { dragged = to; },
                .set =
                    [&dragged, apply = canvas_.actions.apply, name = name_](int to) {
                        dragged.reset();
                        apply(gestures::SetRate{name, automatic_rates[to]});
                    }});
    canvas_.surface.controls.back().refusal =
        canvas_.refusal_of(gestures::SetRate{name_, rate == 1 ? 0 : 1});
    draw_fitting(canvas_.scene, value_at, {value, "0/s"}, type::action.right_aligned(), 44);
}

void ProducerForm::draw_tall(Box box) const {
    constexpr Letters label{Color::text_soft, 14, Weight::semibold};
    Scene& scene = canvas_.scene;
    const double x = box.x;
    draw_fitting(scene, {x, box.y + 82}, {tr_("Key")}, label, 84);
    draw_fitting(scene, {x + 88, box.y + 82}, {tr_("Value")}, label, box.width - 88);
    add_key({x, box.y + 94, 78, 38});
    add_value({x + 88, box.y + 94, box.width - 88, 38});
    add_send({x, box.y + 144, box.width, 40});
    draw_choice({x, box.y + 194, box.width, 34});
    if (!canvas_.is_workshop()) return;
    draw_text(scene, {x, box.y + 262}, "acks", type::soft);
    add_acks({x + 88, box.y + 246, box.width - 88, 32});
    draw_name(scene, {x, box.y + 308}, tr_("automatic"), type::soft, 84);
    add_rate({x + 86, box.y + 294, box.width - 86 - 42, 28}, {box.right(), box.y + 308});
}

void ProducerForm::draw_short(Box box) const {
    // In a narrow form, Send is an arrow, which leaves room for the value.
    const double send_width = box.width < 220 ? 38 : std::clamp(box.width * 0.27, 62.0, 140.0);
    const double key_width = std::clamp(box.width * 0.25, 58.0, 120.0);
    if (canvas_.plan.is_upright) {
        const Point at(box.x, box.y + 69);
        draw_fitting(canvas_.scene, at, {tr_("Key")}, type::note, key_width);
        draw_fitting(canvas_.scene, at + Point(key_width + 6, 0), {tr_("Value")}, type::note, 80);
        box.y += field_labels_height;
    }
    const Box line{box.x, box.y + 64, box.width, 42};
    add_key(line.adjusted(0, 0, key_width - line.width, 0));
    add_value(line.adjusted(key_width + 6, 0, -send_width - 6, 0));
    add_send(line.adjusted(line.width - send_width, 0, 0, 0));
    draw_choice({box.x, box.y + 114, box.width, 30});
    if (!canvas_.is_workshop()) return;
    const double acks_width = std::clamp(box.width * 0.45, 96.0, 180.0);
    const Box rate{box.x + acks_width + 14, box.y + 172, box.width - acks_width - 14, 38};
    draw_text(canvas_.scene, {box.x, box.y + 160}, "acks", type::note);
    add_acks({box.x, rate.y, acks_width, rate.height});
    draw_name(canvas_.scene, {rate.x, box.y + 160}, tr_("automatic"), type::note, rate.width);
    add_rate(rate.adjusted(0, 0, -42, 0), {rate.right(), rate.center().y});
}

}  // namespace

void draw_form(const Canvas& canvas, const ProducerPlan& card) {
    const ProducerForm form(canvas, *card.producer);
    if (card.style == ProducerStyle::form) return form.draw_tall(card.box.adjusted(18, 0, -18, 0));
    form.draw_short(card.box.adjusted(14, 0, -14, 0));
}

std::optional<PartitionName> aimed_partition(const Canvas& canvas) {
    const auto card = std::ranges::find_if(canvas.plan.producers, &ProducerPlan::has_form);
    if (card == canvas.plan.producers.end()) return std::nullopt;
    const StageTopic* const topic = topic_of(canvas.model, *card->producer);
    const std::string key = draft_of(canvas.view, card->producer->node.name).key;
    if (topic == nullptr || key.empty()) return std::nullopt;
    return topic->partitions[partition_for(key, *topic)].name;
}

}  // namespace glasslog::gui::staging
