#include "gui/window/browser/formats.hpp"

#include "gui/window/sources/cluster_access.hpp"

#include <QJsonDocument>
#include <QObject>
#include <QStringDecoder>
#include <QStringList>

#include <algorithm>

namespace glasslog::gui::browser {
namespace {

constexpr qsizetype line_length_max = 300;
constexpr qsizetype document_length_max = 400'000;

QByteArray array_of(ByteView bytes) {
    return {as_text(bytes).data(), qsizetype(bytes.size())};
}

bool is_control(QChar c) {
    return c.category() == QChar::Other_Control && c != u'\n' && c != u'\r' && c != u'\t';
}

QString visible(QString text) {
    for (QChar& c : text) {
        const char16_t code = c.unicode();
        const bool is_direction =
            (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
        if (is_control(c) || is_direction) c = QChar::ReplacementCharacter;
    }
    return text;
}

// The bytes may end within a character.
bool is_printable(ByteView bytes) {
    QStringDecoder decoder(QStringDecoder::Utf8);
    const QString text = decoder(array_of(bytes));
    const bool is_all_pending = text.isEmpty() && !bytes.empty();
    return !decoder.hasError() && !is_all_pending && std::ranges::none_of(text, is_control);
}

// Changes only the white space of valid JSON.
QString indented(const QString& json) {
    QString out;
    int depth = 0;
    const auto break_line = [&] {
        out += u'\n' + QString(qsizetype{2} * std::min(depth, 20), u' ');
    };
    bool is_in_string = false;
    QChar before;  // the last character outside of strings that is not white space
    for (qsizetype i = 0; i < json.size() && out.size() < document_length_max; ++i) {
        const QChar c = json[i];
        if (is_in_string) {
            out += c;
            if (c == u'\\') out += json[++i];
            is_in_string = c != u'"';
            continue;
        }
        if (c.isSpace()) continue;
        const bool is_closing = c == u'}' || c == u']';
        const bool is_first = before == u'{' || before == u'[';
        if (is_closing) --depth;
        if (is_closing != is_first || before == u',') break_line();
        if (c == u'{' || c == u'[') ++depth;
        out += c;
        if (c == u':') out += u' ';
        is_in_string = c == u'"';
        before = c;
    }
    return out.size() < document_length_max ? out : out + u'…';
}

// Tabs align the columns, because the letters of the font differ in width.
QString hex_dump(ByteView bytes) {
    constexpr qsizetype width = 16;
    const QByteArray all = array_of(bytes);
    QStringList lines;
    for (qsizetype at = 0; at < all.size(); at += width) {
        QByteArray part = all.mid(at, width);
        const QByteArray hex = part.toHex('\t') + QByteArray(width - part.size() + 1, '\t');
        std::ranges::replace_if(part, [](char c) { return c < ' ' || c > '~'; }, '.');
        lines << QStringLiteral("%1\t").arg(at, 4, 16, QLatin1Char('0')) +
                     QString::fromLatin1(hex + part);
    }
    return lines.join(u'\n');
}

}  // namespace

QString line_of(std::string_view text) {
    const qsizetype size = std::min(qsizetype(text.size()), 4 * line_length_max + 4);
    QString line = visible(QString::fromUtf8(text.data(), size));
    line.replace(u'\n', u' ').replace(u'\r', u' ').replace(u'\t', u' ');
    return line.size() <= line_length_max ? line : line.left(line_length_max - 1) + u'…';
}

QString preview_of(ByteView bytes, Format format) {
    const ByteView begin = bytes.first(std::min<std::size_t>(bytes.size(), line_length_max));
    const bool is_hex =
        format == Format::hex || (format == Format::automatic && !is_printable(begin));
    return is_hex ? line_of(array_of(begin).toHex(' ').toStdString()) : line_of(as_text(bytes));
}

QString document_of(ByteView bytes, Format format) {
    if (format == Format::hex || (format == Format::automatic && !is_printable(bytes)))
        return hex_dump(bytes);
    const QByteArray array = array_of(bytes);
    const bool is_json = format != Format::text && !QJsonDocument::fromJson(array).isNull();
    const QString text = QString::fromUtf8(array);
    return visible(is_json ? indented(text) : text);
}

QString translated(const Phrase& text) {
    // The count of a plural is its first argument. Other texts ignore it.
    const int count =
        text.arguments.empty() ? -1 : QString::fromStdString(text.arguments.front()).toInt();
    const QString pattern = QObject::tr(text.pattern.c_str(), nullptr, count);
    return QString::fromStdString(fill_pattern(pattern.toStdString(), text.arguments));
}

QString list_of(const std::vector<NodeId>& nodes) {
    std::string out;
    for (const NodeId node : nodes)
        out += (out.empty() ? "" : ", ") + std::to_string(node.value());
    return line_of(out);
}

QString explain(const QString& failure, const client::ClientError& error) {
    if (error.cause == client::Cause::closed) return {};
    return failure + QStringLiteral(": ") + translated(cause_and_advice(error));
}

}  // namespace glasslog::gui::browser
