#pragma once

// What the window can open, and the lessons of the course.

#include "gui/model/text/language.hpp"
#include "gui/window/sources/cluster_lock.hpp"
#include "gui/window/sources/simulator.hpp"

#include <QProcess>
#include <QStringList>

#include <optional>
#include <vector>

namespace glasslog::gui {

// One scenario as a file or a text, or trace files and directories, or the address of a running
// cluster.
struct Input {
    QStringList paths;
    std::optional<std::uint64_t> seed;  // replaces the scenario's own seed
    std::string address;
    std::string schema_registry;  // a URL, for the records of the cluster
    std::string text;             // a scenario, or a link to the page
    bool has_zookeeper_option = false;
    std::string command_config = {};  // a file with the client settings for TLS and a login
    ClusterLock lock = {};

    bool is_scenario() const { return !paths.isEmpty() && paths.front().endsWith(".scenario"); }

    // True if `address` lists the servers of an ensemble: by the option, or by the port 2181.
    bool is_zookeeper() const;

    // Returns the name for the title of the window.
    QString name() const;
};

// The error is a sentence for the user.
Expected<std::unique_ptr<Source>, QString> open_input(const Input& input,
                                                      const Simulator& simulator);

// One line of `glasslog sim course lessons`.
struct Lesson {
    QString name;
    QString path;
    int session = 0;
    int position = 0;
    Bilingual title;
    Bilingual about;
    QString level;
    int minutes = 0;
    bool is_exercise = false;
    bool is_staged = false;

    // Returns its name in a `from` line, which tells an exercise from a lesson with the same name.
    std::string full_name() const { return (is_exercise ? "exercises/" : "") + name.toStdString(); }
};

// Asks for the lessons in child processes, so that the window can start meanwhile.
class LessonListing {
public:
    explicit LessonListing(const Simulator& simulator);
    ~LessonListing();

    // Waits for the list, which is in the order of the course and ends with the exercises. It is
    // empty if the lessons are not installed.
    std::vector<Lesson> take();

private:
    QProcess lessons_;
    QProcess exercises_;
};

std::vector<Lesson> list_lessons(const Simulator& simulator);

// The file with the same name in the folder `twins`; empty if it does not exist.
QString twin_of(const Input& input);

}  // namespace glasslog::gui
