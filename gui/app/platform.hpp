#pragma once

// What the screens need from the window or the browser that shows them.

#include "gui/app/audience.hpp"
#include "gui/app/document/store.hpp"
#include "gui/scene/scene.hpp"
#include "gui/stage/staged_cluster.hpp"

#include <memory>

namespace glasslog::gui {

class Exporter;

// A lesson or an exercise of the course.
struct CourseEntry {
    // The sentence about an exercise would give its answer away.
    Bilingual description() const { return is_exercise ? Bilingual() : about; }

    std::string number() const { return std::to_string(part) + "." + std::to_string(position); }

    std::string name;  // as in a `from` line: "acks", "exercises/one-copy"
    Bilingual title;
    Bilingual about;
    int part = 0;  // its `course` line is part.position; 0 if it has no such line
    int position = 0;
    int minutes = 0;
    bool is_exercise = false;
    bool is_staged = false;  // it has a `stage` line; the others open in the layout Debug
};

// The functions that open something return at once, and may do their work later.
class Platform {
public:
    virtual ~Platform() = default;

    // These keep small texts between visits, and share them with other windows or tabs. An unknown
    // key has an empty value. store() returns false if the next visit will not find the value.
    virtual std::string load(const std::string& key) = 0;
    virtual bool store(const std::string& key, const std::string& value) = 0;

    virtual DocumentStore& documents() = 0;

    virtual const std::vector<CourseEntry>& course() = 0;

    // Returns the scenario of an entry of the course, or of its twin: "twins/acks".
    virtual Expected<std::string, Phrase> lesson_text(const std::string& name) = 0;

    // These show the layout Debug in place of the screens, until the user comes back.
    virtual void debug_lesson(const std::string& name) = 0;
    virtual void debug_scenario(const std::string& scenario, Instant time) = 0;
    virtual void debug_cluster(const std::string& address) = 0;

    // Lets the user choose a scenario file, and passes its text to App::open_scenario().
    virtual void open_scenario() = 0;

    // `name` is suggested for the file, and has no ending.
    virtual void save_scenario(const std::string& scenario, const std::string& name) = 0;

    // Puts a link on the clipboard with which the page or the window opens this scenario.
    virtual void share_scenario(const std::string& scenario) = 0;

    virtual void copy_text(const std::string& text) = 0;
    virtual void export_picture(const Scene& scene, Theme theme) = 0;
    virtual void set_full_screen(bool is_full) = 0;

    // Starts a cluster on this computer, which stops when it is destroyed. A browser returns null.
    virtual std::unique_ptr<RealCluster> start_cluster() = 0;
    virtual bool can_start_cluster() const = 0;

    // A browser returns null, and can only export a picture.
    virtual Exporter* exporter() { return nullptr; }

    // Lets phones join. A browser cannot serve them.
    virtual Expected<std::unique_ptr<Audience>, Phrase> invite_class() {
        return Unexpected{phrase("To invite a class, run glasslog-gui.")};
    }

    virtual bool can_invite_class() const { return false; }

    // True while a script drives the screens. Their pictures then do not depend on the computer.
    virtual bool is_scripted() const { return false; }
};

}  // namespace glasslog::gui
