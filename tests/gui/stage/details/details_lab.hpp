#pragma once

// Plays a scenario to one of its stops, and reads what the annotators have added to the stage.

#include "core/base/check.hpp"
#include "gui/workshop/workshop.hpp"
#include "tests/gui/scenario_paths.hpp"

#include <memory>
#include <string>
#include <vector>

namespace glasslog::gui {

class DetailsLab {
public:
    explicit DetailsLab(const std::string& scenario) {
        auto opened = Workshop::open(scenario);
        CHECK(opened.has_value(), "{}", opened.error().text());
        workshop_ = std::move(*opened);
        workshop_->ignore_real_time();
    }

    // `name` is a path below scenarios/lessons, such as "twins/acks".
    static DetailsLab of_lesson(const std::string& name) {
        return DetailsLab(text_of_file(lesson_path(name)));
    }

    // Stops count from 1, as in the window.
    const StageModel& play_to(std::size_t stop) {
        constexpr int frames_max = 2'000;
        workshop_->go_to_stop(stop - 1);
        for (int frame = 0; workshop_->catching_up() || !workshop_->is_at_stop(); ++frame) {
            CHECK(frame < frames_max, "the run does not reach stop {}", stop);
            workshop_->advance(Duration::milliseconds(100));
        }
        return model();
    }

    // Makes a gesture, as after "Play with this cluster", and plays ten seconds of its effects.
    void make(const Gesture& gesture) {
        const auto made = workshop_->apply(gesture);
        CHECK(made.has_value(), "{}", made.error().text());
        for (int frame = 0; frame < 100; ++frame)
            workshop_->advance(Duration::milliseconds(100));
    }

    const StageModel& model() const { return workshop_->model(); }

    // The node must be on the stage, or else a test of an empty annotation could not fail.
    NodeId id_of(const std::string& name) const {
        NodeId id = no_node;
        const auto search = [&](const auto& cards) {
            for (const auto& card : cards) {
                if (card.node.name == name) id = card.node.id;
            }
        };
        search(model().producers);
        search(model().brokers);
        search(model().voters);
        for (const StageGroup& group : model().groups)
            search(group.consumers);
        CHECK(id != no_node, "{} is not on the stage", name);
        return id;
    }

    // These two return an empty annotation if there is no such one.
    NodeAnnotation node(const std::string& name) const {
        const auto found = model().annotations.nodes.find(id_of(name));
        return found == model().annotations.nodes.end() ? NodeAnnotation() : found->second;
    }

    LogAnnotation log(const std::string& broker,
                      const std::string& topic,
                      int partition = 0) const {
        const auto& logs = model().annotations.logs;
        const auto found = logs.find({id_of(broker), {topic, PartitionIndex(partition)}});
        return found == logs.end() ? LogAnnotation() : found->second;
    }

    // Returns a line for each tray, in English: "title: chip chip" or "title: left=right". A chip
    // is its key, or its value if it has no key, and then the text of its badge.
    static std::vector<std::string> lines_of(const std::vector<Tray>& trays) {
        std::vector<std::string> lines;
        for (const Tray& tray : trays) {
            std::string& line = lines.emplace_back(tray.title.text.text() + ":");
            for (const auto& [content, mark] : tray.chips)
                line += " " + (content.key.empty() ? content.value : content.key) +
                        mark.badge.text.text();
            for (const TrayRow& row : tray.rows)
                line += " " + row.left.text.text() + "=" + row.right.text.text();
        }
        return lines;
    }

    // Returns a line for each span, with its first and its last offset: "3-5 skipped".
    static std::vector<std::string> lines_of(const std::vector<Span>& spans) {
        std::vector<std::string> lines;
        for (const auto& [first, end, caption] : spans)
            lines.push_back(fmt::format("{}-{} {}", first, end.value() - 1, caption.text.text()));
        return lines;
    }

private:
    std::unique_ptr<Workshop> workshop_;
};

}  // namespace glasslog::gui
