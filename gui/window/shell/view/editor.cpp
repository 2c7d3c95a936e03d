#include "gui/window/shell/view/editor.hpp"

#include "gui/controls/surface.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/panel_view.hpp"
#include "gui/window/shell/view/screens.hpp"
#include "gui/window/shell/view/style_sheet.hpp"

#include <QPainter>
#include <QScopedValueRollback>
#include <QScrollBar>
#include <QSyntaxHighlighter>
#include <QTextBlock>

#include <algorithm>
#include <cmath>
#include <utility>

namespace glasslog::gui {

class Editor::Highlighter final : public QSyntaxHighlighter {
public:
    using QSyntaxHighlighter::QSyntaxHighlighter;

    decltype(Typing::colors_of) colors_of = nullptr;
    Theme theme = Theme::light;

private:
    // The spans count bytes of UTF-8, and Qt counts units of UTF-16.
    void highlightBlock(const QString& text) override {
        if (colors_of == nullptr) return;
        const std::string line = text.toStdString();
        const auto position = [&line](std::size_t bytes) {
            return int(shown(line.substr(0, bytes)).size());
        };
        for (const ColoredSpan& span : colors_of(line)) {
            const int begin = position(span.begin);
            setFormat(begin, position(span.end) - begin, color_of(span.color, theme));
        }
    }
};

Editor::Editor(PanelView& view, std::string id)
    : QPlainTextEdit(&view),
      view_(view),
      id_(std::move(id)),
      numbers_(new QWidget(this)),
      highlighter_(new Highlighter(document())) {
    setFrameShape(QFrame::NoFrame);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    verticalScrollBar()->setContextMenuPolicy(Qt::NoContextMenu);
    numbers_->installEventFilter(this);
    connect(this, &QPlainTextEdit::textChanged, this, &Editor::report_text);
    connect(this, &QPlainTextEdit::blockCountChanged, this, &Editor::place_numbers);
    connect(this, &QPlainTextEdit::updateRequest, numbers_, [this] { numbers_->update(); });
}

void Editor::show_control(const Control& control) {
    const Frame& frame = view_.screens().frame();
    const Typing& typing = control.typing;
    const QScopedValueRollback replacing(is_replacing_, true);
    const bool was_at_end = verticalScrollBar()->value() == verticalScrollBar()->maximum();
    const bool has_new_place = geometry() != view_.place_of(control.box);
    setGeometry(view_.place_of(control.box));
    highlighter_->colors_of = typing.colors_of;
    const int pixels = std::max(type::pixels_min, typing.letters.pixels);
    restyle(int(std::lround(pixels * frame.scale)), frame.theme);
    if (accessibleName() != shown(control.name)) setAccessibleName(shown(control.name));
    show();

    const bool has_new_text = control.value != text_;
    if (has_new_text) replace_text(control.value);
    if ((has_new_text || has_new_place) && was_at_end)
        verticalScrollBar()->triggerAction(QAbstractSlider::SliderToMaximum);
    if (std::exchange(error_line_, typing.error_line) != typing.error_line || has_new_text)
        mark_error();
    // The text must not scroll away from somebody who is typing.
    if (error_line_ != visited_error_line_ && (has_new_text || !hasFocus())) scroll_to_error();
}

void Editor::restyle(int pixels, Theme theme) {
    if (pixels == pixels_ && theme == theme_) return;
    pixels_ = pixels;
    highlighter_->theme = theme_ = theme;
    QFont monospace(QStringLiteral("DejaVu Sans Mono"));
    monospace.setStyleHint(QFont::Monospace);
    monospace.setPixelSize(pixels);
    setFont(monospace);
    set_text_colors(*this, Color::text, theme);
    highlighter_->rehighlight();
    place_numbers();
    mark_error();
}

// Replacing only the part that differs keeps the cursor and the scroll position.
void Editor::replace_text(const std::string& text) {
    const QString before = toPlainText();
    const QString after = shown(text_ = text);
    const qsizetype same = std::ranges::mismatch(before, after).in1 - before.begin();
    const qsizetype head = same == 0 ? 0 : before.lastIndexOf('\n', same - 1) + 1;
    qsizetype tail = 0;
    while (head + tail < std::min(before.size(), after.size()) &&
           before[before.size() - 1 - tail] == after[after.size() - 1 - tail])
        ++tail;
    const auto kept = [&](qsizetype position) {
        const bool is_in_tail =
            before.isEmpty() || (position > head && position >= before.size() - tail);
        return int(is_in_tail ? position + after.size() - before.size()
                              : std::min(position, after.size() - tail));
    };
    const int anchor = kept(textCursor().anchor());
    const int position = kept(textCursor().position());
    const int scrolled = verticalScrollBar()->value();
    QTextCursor changed(document());
    changed.setPosition(int(head));
    changed.setPosition(int(before.size() - tail), QTextCursor::KeepAnchor);
    changed.insertText(after.mid(head, after.size() - tail - head));
    document()->clearUndoRedoStacks();
    changed.setPosition(anchor);
    changed.setPosition(position, QTextCursor::KeepAnchor);
    setTextCursor(changed);
    verticalScrollBar()->setValue(scrolled);
}

void Editor::report_text() {
    const Control* const control = view_.control(id_);
    if (is_replacing_ || control == nullptr) return;
    std::string text = toPlainText().toStdString();
    if (text == text_) return;  // A change of colours is reported too.
    if (text.size() > control->typing.bytes_max && text.size() > text_.size()) {
        QMetaObject::invokeMethod(this, &QPlainTextEdit::undo, Qt::QueuedConnection);
        return;
    }
    text_ = text;
    view_.screens().act([id = id_, typed = std::move(text)](App& app) { app.edit(id, typed); });
    mark_error();
}

void Editor::mark_error() {
    const QTextBlock block = document()->findBlockByNumber(error_line_ - 1);
    if (!block.isValid()) return setExtraSelections({});
    QTextEdit::ExtraSelection line{QTextCursor(block), {}};
    line.format.setBackground(color_of(Color::harm_pale, theme_));
    line.format.setProperty(QTextFormat::FullWidthSelection, true);

    // The wave repeats what the colour says.
    QTextEdit::ExtraSelection words = line;
    words.cursor.movePosition(QTextCursor::EndOfBlock, QTextCursor::KeepAnchor);
    words.format.setUnderlineStyle(QTextCharFormat::WaveUnderline);
    words.format.setUnderlineColor(color_of(Color::harm, theme_));
    setExtraSelections({line, words});
}

void Editor::scroll_to_error() {
    visited_error_line_ = error_line_;
    const QTextBlock block = document()->findBlockByNumber(error_line_ - 1);
    if (!block.isValid()) return;
    if (textCursor().block() != block) setTextCursor(QTextCursor(block));
    ensureCursorVisible();
}

void Editor::place_numbers() {
    const auto digits = std::max<qsizetype>(2, QString::number(blockCount()).size());
    const int width = fontMetrics().horizontalAdvance(QString(digits + 1, '0'));
    if (viewportMargins().left() != width) setViewportMargins(width, 0, 0, 0);
    numbers_->setGeometry(0, 0, width, height());
}

void Editor::paint_numbers() {
    QPainter painter(numbers_);
    QFont letters = font();
    const double right = numbers_->width() - fontMetrics().horizontalAdvance('0') / 2.0;
    for (QTextBlock block = firstVisibleBlock(); block.isValid(); block = block.next()) {
        const double top = blockBoundingGeometry(block).top() + contentOffset().y();
        if (top > height()) break;
        const int number = block.blockNumber() + 1;
        letters.setBold(number == error_line_);
        painter.setFont(letters);
        painter.setPen(color_of(number == error_line_ ? Color::harm : Color::text_soft, theme_));
        painter.drawText(QRectF(0, top, right, fontMetrics().height()),
                         Qt::AlignRight,
                         QString::number(number));
    }
}

bool Editor::eventFilter(QObject* object, QEvent* event) {
    if (object != numbers_ || event->type() != QEvent::Paint)
        return QPlainTextEdit::eventFilter(object, event);
    paint_numbers();
    return true;
}

void Editor::resizeEvent(QResizeEvent* event) {
    QPlainTextEdit::resizeEvent(event);
    place_numbers();
}

void Editor::keyPressEvent(QKeyEvent* event) {
    const int key = event->key();
    if (key == Qt::Key_Tab || key == Qt::Key_Backtab || key == Qt::Key_Escape)
        return event->ignore();
    QPlainTextEdit::keyPressEvent(event);
}

void Editor::focusInEvent(QFocusEvent* event) {
    QPlainTextEdit::focusInEvent(event);
    if (view_.screens().frame().focused == id_) return;
    view_.screens().act([id = id_](App& app) { app.focus(id, Pointing::pointer); });
}

}  // namespace glasslog::gui
