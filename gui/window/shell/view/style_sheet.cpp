#include "gui/window/shell/view/style_sheet.hpp"

#include "gui/window/paint/painter.hpp"

#include <QWidget>

#include <utility>

namespace glasslog::gui {

QString style_sheet_of(Theme theme) {
    QString sheet = R"(
        QLineEdit#field, QPlainTextEdit { background: transparent; border: none; }
        QScrollBar:vertical { background: transparent; width: 11px; margin: 4px 3px; }
        QScrollBar::handle:vertical { background: @bar; border-radius: 2px; min-height: 36px; }
        QScrollBar::handle:vertical:hover { background: @soft; }
        QScrollBar::add-line, QScrollBar::sub-line { height: 0; }
        QScrollBar::add-page, QScrollBar::sub-page { background: transparent; }
        QMenu { background: @card; color: @text; border: 1px solid @edge; padding: 5px; }
        QMenu::item { padding: 6px 14px; border-radius: 6px; }
        QMenu::item:selected { background: @pale; }
        QMenu::item:disabled { color: @bar; }
        QToolTip { background: @text; color: @card; border: none; padding: 5px 8px; }
    )";
    constexpr std::pair<const char*, Color> colors[] = {{"@bar", Color::edge_strong},
                                                        {"@soft", Color::text_soft},
                                                        {"@card", Color::card},
                                                        {"@text", Color::text},
                                                        {"@edge", Color::edge},
                                                        {"@pale", Color::accent_pale}};
    for (const auto& [name, color] : colors)
        sheet.replace(name, color_of(color, theme).name());
    return sheet;
}

void set_text_colors(QWidget& box, Color text, Theme theme) {
    QPalette palette = box.palette();
    palette.setColor(QPalette::Text, color_of(text, theme));
    palette.setColor(QPalette::PlaceholderText, color_of(Color::text_soft, theme));
    palette.setColor(QPalette::Highlight, color_of(Color::accent, theme));
    palette.setColor(QPalette::HighlightedText, color_of(Color::on_accent, theme));
    if (palette != box.palette()) box.setPalette(palette);
}

}  // namespace glasslog::gui
