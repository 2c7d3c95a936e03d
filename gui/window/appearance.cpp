#include "gui/window/appearance.hpp"

#include "gui/window/paint/painter.hpp"

#include <QApplication>
#include <QLibraryInfo>
#include <QPainter>
#include <QPalette>
#include <QProxyStyle>
#include <QStyleOption>
#include <QSvgRenderer>
#include <QToolTip>
#include <QTranslator>

#include <cmath>

// Qt requires this function to be outside of all namespaces.
static void load_resources() {
    Q_INIT_RESOURCE(resources);
}

namespace glasslog::gui {
namespace {

// Looks a text up in gui/locale, and then in Qt's own translation, if that is installed.
class CatalogTranslator final : public QTranslator {
public:
    CatalogTranslator(Language chosen, QObject* parent) : QTranslator(parent), language_(chosen) {}

    bool isEmpty() const override { return false; }

    QString translate(const char* context,
                      const char* text,
                      const char* comment,
                      int count) const override {
        const char* const found = find_translation(language_, text, std::uint64_t(std::abs(count)));
        return found == nullptr ? QTranslator::translate(context, text, comment, count)
                                : QString::fromUtf8(found);
    }

private:
    Language language_;
};

// Fusion, whose check boxes have no visible outline on dark colours.
class Style final : public QProxyStyle {
public:
    Style() : QProxyStyle(QStringLiteral("Fusion")) {}

    void drawPrimitive(PrimitiveElement element,
                       const QStyleOption* option,
                       QPainter* painter,
                       const QWidget* widget) const override {
        QProxyStyle::drawPrimitive(element, option, painter, widget);
        if (element != PE_IndicatorCheckBox) return;
        painter->save();
        painter->setPen(option->palette.color(QPalette::PlaceholderText));
        painter->setBrush(Qt::NoBrush);
        painter->drawRect(option->rect.adjusted(0, 0, -1, -1));
        painter->restore();
    }
};

}  // namespace

void use_style() {
    QApplication::setStyle(new Style);
}

void use_language(Language language) {
    delete qApp->findChild<QTranslator*>();
    if (language == Language::english) return;
    auto* const translator = new CatalogTranslator(language, qApp);
    const QString file = QString::fromStdString(fmt::format("qtbase_{}", language.code));
    static_cast<void>(translator->load(file, QLibraryInfo::path(QLibraryInfo::TranslationsPath)));
    QCoreApplication::installTranslator(translator);
}

void use_theme(Theme theme, double scale) {
    const auto color = [theme](Color role) { return color_of(role, theme); };
    QPalette palette(color(Color::grid), color(Color::panel));
    palette.setColor(QPalette::Button, color(theme == Theme::dark ? Color::grid : Color::paper));
    for (const auto role : {QPalette::Base, QPalette::ToolTipBase})
        palette.setColor(role, color(Color::paper));
    for (const auto role : {QPalette::WindowText,
                            QPalette::Text,
                            QPalette::ButtonText,
                            QPalette::ToolTipText,
                            QPalette::HighlightedText}) {
        palette.setColor(role, color(Color::ink));
        palette.setColor(QPalette::Disabled, role, color(Color::outline));
    }
    palette.setColor(QPalette::AlternateBase, color(Color::panel));
    palette.setColor(QPalette::PlaceholderText, color(Color::secondary));
    palette.setColor(QPalette::Highlight, color(Color::halo));
    palette.setColor(QPalette::Link, color(Color::quorum));
    QFont font(QStringLiteral("Inter"));
    font.setPixelSize(int(std::lround(sizes::body * scale)));
    QApplication::setPalette(palette);
    QApplication::setFont(font);
    QToolTip::setPalette(palette);
    QToolTip::setFont(font);
}

QIcon application_icon() {
    load_resources();
    QPixmap picture(128, 128);
    picture.fill(Qt::transparent);
    QPainter painter(&picture);
    QSvgRenderer(QStringLiteral(":/glasslog.svg")).render(&painter);
    return picture;
}

}  // namespace glasslog::gui
