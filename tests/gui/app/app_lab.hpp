#pragma once

// An App without a window, with a small course and a platform that remembers what it was asked.

#include "gui/app/app.hpp"
#include "gui/app/parts/focus.hpp"
#include "tests/gui/scenario_paths.hpp"

#include <gtest/gtest.h>

#include <map>

namespace glasslog::gui {

class FillableStore final : public MemoryStore {
public:
    Expected<bool, Phrase> replace(const StoredDocument& known, const std::string& text) override {
        if (is_full) return Unexpected{Phrase{"the disk is full", {}}};
        return MemoryStore::replace(known, text);
    }

    StoredDocument recall() override { return of_tab; }

    bool is_full = false;
    StoredDocument of_tab;
};

class RecordingPlatform final : public Platform {
public:
    // A course with an empty part would count as a teacher's selection.
    RecordingPlatform() {
        for (const int part : {2, 3, 4, 6, 7, 8, 9, 10, 11, 12, 13})
            entries.insert(entries.end() - 1,
                           {"part-" + std::to_string(part), {"More", ""}, {}, part, 1});
    }

    std::string load(const std::string& key) override { return stored[key]; }

    bool store(const std::string& key, const std::string& value) override {
        if (!files.is_full) stored[key] = value;
        return !files.is_full;
    }

    DocumentStore& documents() override { return files; }

    // Returns the text of the document that was used last.
    std::string document() {
        return files.read(stored["recent"].substr(0, stored["recent"].find('\n')));
    }

    const std::vector<CourseEntry>& course() override { return entries; }

    Expected<std::string, Phrase> lesson_text(const std::string& name) override {
        if (texts.contains(name)) return texts[name];
        const std::string path = lesson_path(name);
        if (!std::filesystem::exists(path)) return Unexpected{Phrase{"%1 is missing", {name}}};
        return text_of_file(path);
    }

    void debug_lesson(const std::string& name) override { debugged = name; }

    void debug_scenario(const std::string& scenario, Instant) override { debugged = scenario; }

    void debug_cluster(const std::string& address) override { debugged = address; }

    void open_scenario() override {}

    void save_scenario(const std::string& scenario, const std::string& name) override {
        saved = scenario;
        saved_name = name;
    }

    void share_scenario(const std::string& scenario) override { saved = scenario; }

    void copy_text(const std::string& text) override { saved = text; }

    void export_picture(const Scene& scene, Theme) override { exported = scene; }

    void set_full_screen(bool is_wanted) override { is_full_screen = is_wanted; }

    std::unique_ptr<RealCluster> start_cluster() override { return nullptr; }

    bool can_start_cluster() const override { return false; }

    std::vector<CourseEntry> entries{
        {"restaurant",
         {"A restaurant: suppliers, ingredients and chefs",
          "Um restaurante: fornecedores, ingredientes e chefs"},
         {"Producers, topics and consumers", "Produtores, tópicos e consumidores"},
         1,
         1,
         10,
         false,
         true},
        {"what-is-a-log",
         {"What is a log?", "O que é um log?"},
         {"Records keep their order", "Os registros mantêm a ordem"},
         1,
         2,
         5},
        {"leader-crash",
         {"The leader crashes", "O líder cai"},
         {"A follower takes over", "Um seguidor assume"},
         5,
         4,
         10},
        {"gone", {"A lesson without a file", ""}, {}, 5, 5, 10, false, true},
        {"one-copy", {"A disk is replaced", "Um disco é trocado"}, {}, 14, 1, 5, true}};
    std::map<std::string, std::string> stored;
    FillableStore files;
    std::map<std::string, std::string> texts;  // in place of the files with these names
    std::string debugged;
    std::string saved;
    std::string saved_name;
    Scene exported;
    bool is_full_screen = false;
};

class AppTest : public ::testing::Test {
protected:
    static constexpr Duration frame_time = Duration::milliseconds(50);

    void SetUp() override { play(frame_time); }

    void play(Duration length) {
        for (Duration played; played < length; played = played + frame_time)
            app_.advance(frame_time);
        app_.update();
    }

    // Plays until the App asks for no further frame. Returns false if that takes two minutes.
    bool rest() {
        for (int i = 0; i < 2'400; ++i) {
            if (app_.advance(frame_time) == Duration::max()) return true;
            app_.update();
        }
        return false;
    }

    const Control* control(const std::string& id) const { return find_control(app_.frame(), id); }

    void press(const std::string& id) {
        ASSERT_NE(control(id), nullptr) << id;
        app_.press(id);
        play(frame_time * 6);
    }

    void type_into(const std::string& id, const std::string& text) {
        ASSERT_NE(control(id), nullptr) << id;
        app_.edit(id, text);
        play(frame_time);
    }

    void key(Key pressed) {
        app_.key(pressed);
        play(frame_time);
    }

    // Returns all texts of the screen. Lines are joined by spaces, so that wrapping does not
    // matter.
    std::string words() const {
        std::vector<std::string> lines;
        for (const Panel& panel : app_.frame().panels)
            lines.push_back(join(split(panel.scene.words(), '\n'), " "));
        return join(lines, " ");
    }

    // Closes the window, and opens a new one.
    void visit_again() {
        std::destroy_at(&app_);
        std::construct_at(&app_, platform_, Appearance());
        play(frame_time);
    }

    RecordingPlatform platform_;
    App app_{platform_, {}};
};

}  // namespace glasslog::gui
