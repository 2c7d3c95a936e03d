#pragma once

// The top-level window. It shows either the screens of the App or the layout Debug, and does for
// the App what needs files, dialogs, the clipboard or processes.

#include "gui/window/shell/course_files.hpp"
#include "gui/window/shell/settings.hpp"
#include "gui/window/shell/view/screens.hpp"
#include "gui/window/talk/background_exporter.hpp"

#include <memory>

class QFileDialog;
class QStackedLayout;

namespace glasslog::gui {

class Shell final : public QWidget, public Platform {
public:
    // It is empty until show_screens() or show_debug().
    Shell(CourseFiles& course, Settings& settings);
    ~Shell() override;

    // It begins as the stored one. The command line may change it before anything is shown.
    Appearance appearance;

    // See Classroom::open().
    std::optional<std::uint16_t> class_port;

    // Ends the layout Debug. The App begins with the first call, so that a trace opens without it.
    // `open` may choose the screen before it is shown.
    Screens& show_screens(const std::function<void(App&)>& open = {});

    // `origin` names the screen to which the user goes back. The language and the theme in
    // `preferences` are replaced by those of the screens.
    void show_debug(std::unique_ptr<Source> source,
                    const Input& input,
                    Preferences preferences,
                    const char* origin = tr_later("Course"));

    // Shows a running cluster on the stage. `input` has its address and its settings.
    void attach(const Input& input, std::unique_ptr<RealCluster> cluster);

    // See Screens::use_own_clock().
    void use_own_clock(bool has_clock);

    // Returns null while the screens are shown.
    MainWindow* debug() const { return debug_.get(); }

    // True once a real cluster has been opened, whose time a script cannot speed up.
    bool has_real_cluster() const { return has_real_cluster_; }

    std::string load(const std::string& key) override;
    bool store(const std::string& key, const std::string& value) override;

    DocumentStore& documents() override { return settings_.documents(); }

    const std::vector<CourseEntry>& course() override { return course_.entries(); }

    Expected<std::string, Phrase> lesson_text(const std::string& name) override;
    void debug_lesson(const std::string& name) override;
    void debug_scenario(const std::string& scenario, Instant time) override;
    void debug_cluster(const std::string& address) override;
    void open_scenario() override;
    void save_scenario(const std::string& scenario, const std::string& name) override;
    void share_scenario(const std::string& scenario) override;
    void copy_text(const std::string& text) override;
    void export_picture(const Scene& scene, Theme theme) override;
    void set_full_screen(bool is_full) override;
    std::unique_ptr<RealCluster> start_cluster() override;

    bool can_start_cluster() const override { return true; }

    Expected<std::unique_ptr<Audience>, Phrase> invite_class() override;

    bool can_invite_class() const override { return true; }

    talk::BackgroundExporter* exporter() override { return &exporter_; }

    bool is_scripted() const override { return !has_clock_; }

protected:
    void closeEvent(QCloseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

private:
    Screens& screens();
    void show_page(QWidget& page);
    void later(std::function<void()> work);
    void notify(const Phrase& sentence);
    void open_debug(const Input& input, const char* origin, std::optional<Instant> time = {});
    void keep_choices_of_debug();
    void leave_debug(const Exit& exit);
    void count_as_finished(const Input& input);
    void open_on_stage(const std::string& scenario);
    void ask_before_closing(const QString& question, std::function<void()> discard);
    void ask_where_to_export(const ExportOrder& order);
    QFileDialog* ask_for_file(const QString& title,
                              const QStringList& filters,
                              std::function<void(const QString& path)> chosen);

    CourseFiles& course_;
    Settings& settings_;
    QStackedLayout* pages_;
    talk::BackgroundExporter exporter_{
        [this](const ExportOrder& order) { ask_where_to_export(order); }};
    std::unique_ptr<App> app_;
    std::unique_ptr<Screens> screens_;
    std::unique_ptr<MainWindow> debug_;
    Input attached_;
    bool has_real_cluster_ = false;
    bool has_clock_ = true;
    bool may_lose_work_ = false;  // the user has agreed to close without saving
};

}  // namespace glasslog::gui
