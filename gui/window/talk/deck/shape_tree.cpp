#include "gui/window/talk/deck/shape_tree.hpp"

#include "gui/window/export/files.hpp"
#include "gui/window/talk/deck/package.hpp"
#include "gui/window/talk/slide_layout.hpp"

#include <algorithm>

namespace glasslog::gui::talk {
namespace {

constexpr double points_per_unit = 960 / slide_extent.width;

// Returns a length in English Metric Units.
QString emu(double length) {
    return QString::number(std::lround(length * points_per_unit * 12'700));
}

QString outline_xml(Box box, double corner) {
    const QString place =
        QString(R"(<a:xfrm><a:off x="%1" y="%2"/><a:ext cx="%3" cy="%4"/></a:xfrm>)")
            .arg(emu(box.x), emu(box.y), emu(box.width), emu(box.height));
    if (corner == 0) return place + R"(<a:prstGeom prst="rect"><a:avLst/></a:prstGeom>)";
    return place + QString(R"(<a:prstGeom prst="roundRect"><a:avLst>)"
                           R"(<a:gd name="adj" fmla="val %1"/></a:avLst></a:prstGeom>)")
                       .arg(std::lround(100'000 * corner / std::min(box.width, box.height)));
}

QString placeholder_xml(Placeholder placeholder) {
    if (placeholder == Placeholder::none) return {};
    return placeholder == Placeholder::title ? R"(<p:ph type="title"/>)"
                                             : R"(<p:ph type="body" idx="1"/>)";
}

}  // namespace

QString ShapeTree::language_tag() const {
    if (language_ == Language::english) return "en-GB";
    return xml_text(std::string(language_.code)).replace('_', '-');
}

QString ShapeTree::fill(Color color) const {
    if (color == Color::none) return "<a:noFill/>";
    return QString::asprintf(R"(<a:solidFill><a:srgbClr val="%06X"/></a:solidFill>)",
                             rgb_of(color, theme_));
}

QString ShapeTree::paragraph(const Paragraph& runs) const {
    QString xml = R"(<a:p><a:pPr algn="l"/>)";
    for (const auto& [text, letters] : runs) {
        if (text.empty()) continue;
        xml += QString(R"(<a:r><a:rPr lang="%1" sz="%2" b="%3">%4</a:rPr><a:t>%5</a:t></a:r>)")
                   .arg(language_tag(),
                        QString::number(100 * std::lround(letters.pixels * points_per_unit)),
                        QString::number(int(letters.weight >= Weight::semibold)),
                        fill(letters.color),
                        xml_text(text));
    }
    return xml + "</a:p>";
}

void ShapeTree::add(const DeckShape& shape) {
    QString text = shape.paragraphs.empty() ? paragraph({}) : QString();
    for (const Paragraph& runs : shape.paragraphs)
        text += paragraph(runs);
    xml_ += part_template("shape").arg(QString::number(++last_id_),
                                       xml_text(shape.name),
                                       placeholder_xml(shape.placeholder),
                                       outline_xml(shape.box, shape.look.corner),
                                       fill(shape.look.color),
                                       emu(shape.look.width),
                                       fill(shape.look.line),
                                       emu(shape.padding),
                                       text);
}

void ShapeTree::add_picture(const QString& image, Box box, const std::string& description) {
    const Translator tr(language_);
    xml_ += part_template("picture").arg(QString::number(++last_id_),
                                         xml_text(tr("Stage")),
                                         xml_text(description),
                                         image,
                                         outline_xml(box, 0));
}

QString ShapeTree::slide(Color background) const {
    return part_template("slide").arg(fill(background), xml_);
}

QString ShapeTree::notes(const std::vector<std::string>& paragraphs) const {
    QString xml = paragraphs.empty() ? paragraph({}) : QString();
    for (const std::string& text : paragraphs) {
        xml += QString(R"(<a:p><a:r><a:rPr lang="%1"/><a:t>%2</a:t></a:r></a:p>)")
                   .arg(language_tag(), xml_text(text));
    }
    return part_template("notes").arg(xml);
}

}  // namespace glasslog::gui::talk
