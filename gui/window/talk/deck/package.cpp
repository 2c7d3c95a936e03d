#include "gui/window/talk/deck/package.hpp"

#include "core/base/check.hpp"
#include "gui/window/export/files.hpp"

#include <QDir>
#include <QFile>

#include <memory>
#include <zip.h>

// Qt's macro works only outside of namespaces.
static void load_deck_parts() {
    Q_INIT_RESOURCE(deck_parts);
}

namespace glasslog::gui::talk {
namespace {

Expected<QByteArray, Phrase> zipped(const std::map<QString, QByteArray>& files) {
    const std::unique_ptr<zip_source_t, void (*)(zip_source_t*)> memory(
        zip_source_buffer_create(nullptr, 0, 0, nullptr),
        zip_source_free);
    zip_t* const archive = zip_open_from_source(memory.get(), ZIP_TRUNCATE, nullptr);
    if (archive == nullptr) return Unexpected{phrase("%1 has failed: %2", "libzip", "open")};
    zip_source_keep(memory.get());
    const auto give_up = [archive] {
        Phrase failure = phrase("%1 has failed: %2", "libzip", zip_strerror(archive));
        zip_discard(archive);
        return Unexpected{std::move(failure)};
    };
    for (const auto& [path, bytes] : files) {
        zip_source_t* const source =
            zip_source_buffer(archive, bytes.data(), zip_uint64_t(bytes.size()), 0);
        if (zip_file_add(archive, qPrintable(path), source, 0) >= 0) continue;
        zip_source_free(source);
        return give_up();
    }
    if (zip_close(archive) != 0) return give_up();

    zip_stat_t facts{};
    const bool is_open =
        zip_source_stat(memory.get(), &facts) == 0 && zip_source_open(memory.get()) == 0;
    QByteArray bytes(qsizetype(facts.size), Qt::Uninitialized);
    if (is_open && zip_source_read(memory.get(), bytes.data(), facts.size) == bytes.size())
        return bytes;
    return Unexpected{phrase("%1 has failed: %2", "libzip", "read")};
}

}  // namespace

QString part_template(const QString& name) {
    load_deck_parts();
    QFile file(":/deck/" + name + ".xml");
    const bool is_open = file.open(QIODevice::ReadOnly);
    CHECK(is_open);
    return QString::fromUtf8(file.readAll());
}

void Package::add_part(const QString& path, const QString& content_type, const QByteArray& bytes) {
    files_[path] = bytes;
    content_types_ +=
        QString(R"(<Override PartName="/%1" ContentType="%2"/>)").arg(path, content_type);
}

void Package::add_xml(const QString& path, const QString& type, const QString& xml) {
    add_part(path, "application/vnd.openxmlformats-officedocument." + type + "+xml", xml.toUtf8());
}

void Package::add_png(const QString& path, const QByteArray& bytes) {
    files_[path] = bytes;
}

void Package::set_title(const std::string& title) {
    const QString path = "docProps/core.xml";
    add_part(path,
             "application/vnd.openxmlformats-package.core-properties+xml",
             part_template("properties").arg(xml_text(title)).toUtf8());
    add_relationship("", "package/2006/relationships/metadata/core-properties", path);
}

QString Package::relate(const QString& from, const QString& kind, const QString& to) {
    return add_relationship(from, "officeDocument/2006/relationships/" + kind, to);
}

QString Package::add_relationship(const QString& from, const QString& type, const QString& to) {
    const QString folder = from.left(from.lastIndexOf('/') + 1);
    QStringList& list = relationships_[folder + "_rels/" + from.mid(folder.size()) + ".rels"];
    QString id = QString("rId%1").arg(list.size() + 1);
    list << QString(R"(<Relationship Id="%1" Type="http://schemas.openxmlformats.org/%2" )"
                    R"(Target="%3"/>)")
                .arg(id, type, QDir("/" + folder).relativeFilePath("/" + to));
    return id;
}

Expected<QByteArray, Phrase> Package::finish() {
    files_["[Content_Types].xml"] = part_template("content_types").arg(content_types_).toUtf8();
    for (const auto& [path, list] : relationships_)
        files_[path] = part_template("relationships").arg(list.join("")).toUtf8();
    return zipped(files_);
}

}  // namespace glasslog::gui::talk
