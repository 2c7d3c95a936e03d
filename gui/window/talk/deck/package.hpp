#pragma once

// A ZIP file of parts with content types and relationships, as ECMA-376 part 2 defines it.

#include "gui/window/talk/meter.hpp"

#include <QByteArray>
#include <QStringList>

#include <map>

namespace glasslog::gui::talk {

// The paths of parts have no leading slash: "ppt/slides/slide1.xml".
class Package {
public:
    // `type` is the middle of the content type, such as "presentationml.slide".
    void add_xml(const QString& path, const QString& type, const QString& xml);
    void add_png(const QString& path, const QByteArray& bytes);
    void set_title(const std::string& title);

    // Returns the id by which the part `from` refers to `to`. The package itself has the path "".
    // `kind` is the end of the relationship's type, such as "slideLayout".
    QString relate(const QString& from, const QString& kind, const QString& to);

    Expected<QByteArray, Phrase> finish();

private:
    void add_part(const QString& path, const QString& content_type, const QByteArray& bytes);
    QString add_relationship(const QString& from, const QString& type, const QString& to);

    std::map<QString, QByteArray> files_;
    std::map<QString, QStringList> relationships_;
    QString content_types_;
};

// Returns a file of the folder `parts`, whose %1 to %9 the caller fills in.
QString part_template(const QString& name);

}  // namespace glasslog::gui::talk
