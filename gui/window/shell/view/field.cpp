#include "gui/window/shell/view/field.hpp"

#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/panel_view.hpp"
#include "gui/window/shell/view/screens.hpp"
#include "gui/window/shell/view/style_sheet.hpp"

#include <QValidator>

#include <cmath>
#include <utility>

namespace glasslog::gui {
namespace {

// QLineEdit counts characters, but the limit of a field is in bytes of UTF-8.
class ByteLimit final : public QValidator {
public:
    ByteLimit(std::size_t bytes_max, QObject* parent) : QValidator(parent), bytes_max_(bytes_max) {}

    State validate(QString& text, int&) const override {
        return std::cmp_greater(text.toUtf8().size(), bytes_max_) ? Invalid : Acceptable;
    }

private:
    std::size_t bytes_max_;
};

}  // namespace

Field::Field(PanelView& view, const Control& control)
    : QLineEdit(shown(control.value), &view), view_(view), id_(control.id) {
    setObjectName("field");
    setFrame(false);
    setTextMargins(-2, 0, -2, 0);  // This undoes Qt's margin, so the text stays in its place.
    setValidator(new ByteLimit(control.typing.bytes_max, this));
    selectAll();
    connect(this, &QLineEdit::textEdited, this, [this](const QString& typed) {
        view_.screens().act(
            [id = id_, text = typed.toStdString()](App& app) { app.edit(id, text); });
    });
}

void Field::show_control(const Control& control) {
    const Frame& frame = view_.screens().frame();
    const Letters& letters = control.typing.letters;
    setGeometry(view_.place_of(control.box));
    const QFont wanted = font_of(int(std::lround(letters.pixels * frame.scale)), letters.weight);
    if (font() != wanted) setFont(wanted);
    set_text_colors(*this, letters.color, frame.theme);
    setPlaceholderText(shown(control.typing.placeholder));
    if (accessibleName() != shown(control.name)) setAccessibleName(shown(control.name));
    if (text() != shown(control.value)) setText(shown(control.value));
    show();
}

}  // namespace glasslog::gui
