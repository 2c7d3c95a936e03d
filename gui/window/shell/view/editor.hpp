#pragma once

// The editor of a scenario, with line numbers, colours and a marked error. The scene has its frame.

#include "gui/controls/control.hpp"

#include <QPlainTextEdit>

namespace glasslog::gui {

class PanelView;

// Tab and Escape go to the App, so the editor does not trap the keyboard.
class Editor final : public QPlainTextEdit {
public:
    Editor(PanelView& view, std::string id);

    // Takes over the place, the look, the text and the error of its control.
    void show_control(const Control& control);

protected:
    void keyPressEvent(QKeyEvent* event) override;
    void focusInEvent(QFocusEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* object, QEvent* event) override;

private:
    class Highlighter;

    void restyle(int pixels, Theme theme);
    void replace_text(const std::string& text);
    void report_text();
    void mark_error();
    void scroll_to_error();
    void place_numbers();
    void paint_numbers();

    PanelView& view_;
    std::string id_;
    QWidget* numbers_;
    Highlighter* highlighter_;
    std::string text_;  // what the App and the document have agreed on
    bool is_replacing_ = false;
    int pixels_ = 0;
    Theme theme_ = Theme::light;
    int error_line_ = 0;
    int visited_error_line_ = 0;
};

}  // namespace glasslog::gui
