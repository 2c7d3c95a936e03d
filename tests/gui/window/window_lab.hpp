#pragma once

// A window of 1366x768 that tests use by keys and mouse.

#include "gui/window/appearance.hpp"
#include "gui/window/main_window.hpp"
#include "gui/window/panes/canvas.hpp"
#include "tests/gui/runs.hpp"

#include <QAction>
#include <QApplication>
#include <QDialog>
#include <QTest>
#include <gmock/gmock.h>

namespace glasslog::gui {

class WindowLab : public ::testing::Test {
protected:
    ~WindowLab() override { use_language(Language::english); }

    void open(std::unique_ptr<Source> source, const Input& input = {}) {
        const Surroundings screens{.leave = [this](const Exit& exit) { exits_.push_back(exit); }};
        window_ = std::make_unique<MainWindow>(std::move(source),
                                               input,
                                               test_simulator(),
                                               Preferences(),
                                               screens);
        window_->show();
        settle();
    }

    void open_file(const std::string& path) {
        open(test_simulator().run_file(path), {.paths = {shown(path)}});
    }

    void open_lesson(const std::string& name) { open_file(lesson_path(name)); }

    void open_story(const std::string& name) { open_file(story_path(name)); }

    // Waits for the simulator, and for the layout of the docks.
    void settle() {
        window_->tick();
        session().wait_for(Instant::never());
        window_->refresh();
        if (QApplication::activeModalWidget() == nullptr) window_->activateWindow();
        QApplication::processEvents();
        QApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
    }

    void show(Instant time) {
        session().seek(time);
        settle();
    }

    void press(const char* key) {
        QTest::keySequence(window_.get(), QKeySequence(key));
        settle();
    }

    void click(const char* pane, const std::string& id) {
        const auto& drawables = canvas(pane).scene().drawables();
        const auto first = std::ranges::find(drawables, id, &Drawable::id);
        ASSERT_NE(first, drawables.end()) << id;
        const Box box = first->box;
        const double scale = canvas(pane).width() / canvas(pane).scene().size().width;
        const QPoint at =
            (QPointF(box.center().x, box.y + std::min(8.0, box.height / 2)) * scale).toPoint();
        QTest::mouseClick(&canvas(pane), Qt::LeftButton, {}, at);
        settle();
    }

    QDialog* dialog() { return qobject_cast<QDialog*>(QApplication::activeModalWidget()); }

    Session& session() { return window_->session(); }

    Canvas& canvas(const char* name) { return dynamic_cast<Canvas&>(window_->docks().pane(name)); }

    std::string words(const char* name) { return canvas(name).scene().words(); }

    std::string shown_panes() {
        std::vector<std::string> names;
        for (const PaneSpec& spec : pane_specs()) {
            if (window_->docks().pane(spec.name).isVisible()) names.emplace_back(spec.name);
        }
        return join(names, " ");
    }

    std::vector<Exit> exits_;
    std::unique_ptr<MainWindow> window_;
};

}  // namespace glasslog::gui
