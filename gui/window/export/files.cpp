#include "gui/window/export/files.hpp"

#include "core/os/private_files.hpp"
#include "gui/model/flights.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/window/paint/painter.hpp"

#include <QBuffer>
#include <QImage>
#include <QPainter>
#include <QSvgGenerator>

#include <algorithm>

namespace glasslog::gui {
namespace {

Scene page_at(const Run& run, const Export& wanted, Instant time, Duration flight = {}) {
    const auto scale_for = [&](Size needed) {
        return std::min(wanted.size.width() / needed.width, wanted.size.height() / needed.height);
    };
    // A pane that needs less room than a page is trimmed before its letters shrink.
    const double scale = std::max(scale_for(ExportedPane().size_min),
                                  std::min(scale_for(wanted.pane.size_min), 1.0));
    const Size size{wanted.size.width() / scale, wanted.size.height() / scale};
    View view = view_of(run, time, size, wanted.tr);
    view.selected = wanted.selected;
    if (flight > Duration()) view.moving = slowed_flights(run.timeline(), view.now, time, flight);
    return layout_page(view, run, wanted.pane.picture);
}

QByteArray png_in_size(const Scene& page, QSize size, Theme theme) {
    QImage image(size, QImage::Format_RGB32);
    const double scale =
        std::min(size.width() / page.size().width, size.height() / page.size().height);
    image.fill(color_of(page.background(), theme));
    QPainter painter(&image);
    painter.scale(scale, scale);
    paint(painter, page, theme);
    painter.end();
    QBuffer file;
    image.save(&file, "PNG");
    return file.data();
}

bool is_forbidden_in_xml(QChar letter) {
    return (letter < u' ' && letter != u'\n') || letter.isNonCharacter();
}

// The state at `from` is only known from the events before it.
QByteArray slice_of(const Run& run, const Export& wanted) {
    trace::MemorySink sink;
    trace::TraceHeader header = run.header().value_or(trace::TraceHeader());
    header.build += ", slice";
    header.scenario.reset();  // A slice cannot be run again to the same events.
    trace::TraceWriter writer(sink, header);
    for (const trace::Event& event : run.events()) {
        if (event.time > wanted.to) break;
        if (event.time >= wanted.from || !is_message(event)) writer.add(event);
    }
    writer.finish();
    return {reinterpret_cast<const char*>(sink.bytes().data()), qsizetype(sink.bytes().size())};
}

Expected<void, std::string> save(const std::string& path, const QByteArray& bytes) {
    const auto replace = path.ends_with(".trace") ? os::replace_private_file : os::replace_file;
    const auto written = replace(path, as_bytes({bytes.data(), std::size_t(bytes.size())}));
    if (!written) return Unexpected{written.error().text()};
    return {};
}

Expected<void, std::string> save_frames(const Run& run, const Export& wanted) {
    constexpr std::int64_t flight_frames = 8;
    if (const auto made = os::make_directories(wanted.path); !made)
        return Unexpected{made.error().text()};
    const Instant end = std::min({wanted.to, run.edge(), run.head().end});
    const Duration step =
        std::max(end - wanted.from, Duration()) / std::max(1, wanted.frame_count - 1);
    const Duration flight = std::min(step * flight_frames, Duration::milliseconds(70));
    for (int i = 0; i < wanted.frame_count && (!wanted.progress || wanted.progress(i)); ++i) {
        const Scene page = page_at(run, wanted, wanted.from + step * i, flight);
        TRY(save(frame_path(wanted.path, i), png_in_size(page, wanted.size, wanted.theme)));
    }
    return {};
}

}  // namespace

Expected<void, std::string> write_export(const Run& run, const Export& wanted) {
    const std::string& path = wanted.path;
    const std::string title = wanted.tr(run.head().title);
    if (path.ends_with(".png"))
        return save(path,
                    png_in_size(page_at(run, wanted, wanted.time), wanted.size, wanted.theme));
    if (path.ends_with(".svg"))
        return save(path, svg_of(page_at(run, wanted, wanted.time), title, wanted.theme));
    if (path.ends_with(".trace")) return save(path, slice_of(run, wanted));
    if (path.ends_with('/')) return save_frames(run, wanted);
    return Unexpected{
        wanted.tr("%1: unknown format; the name must end with .png, .svg, .trace or /", path)};
}

Expected<void, std::string> write_picture(const Scene& scene, const Export& wanted) {
    const std::string& path = wanted.path;
    if (path.ends_with(".svg")) return save(path, svg_of(scene, "Glasslog", wanted.theme));
    if (!path.ends_with(".png"))
        return Unexpected{
            wanted.tr("%1: unknown format; the name must end with .png or .svg", path)};
    const QSizeF fitted =
        QSizeF(scene.size().width, scene.size().height).scaled(wanted.size, Qt::KeepAspectRatio);
    return save(path, png_in_size(scene, fitted.toSize(), wanted.theme));
}

QByteArray png_of(const Scene& scene, int width, Theme theme) {
    const double height = scene.size().height * width / scene.size().width;
    return png_in_size(scene, {width, int(std::lround(height))}, theme);
}

QByteArray svg_of(const Scene& scene, const std::string& title, Theme theme) {
    QBuffer file;
    QSvgGenerator svg;
    const QRectF all(0, 0, scene.size().width, scene.size().height);
    svg.setOutputDevice(&file);
    svg.setSize(all.size().toSize());
    svg.setViewBox(all);
    svg.setTitle(QStringLiteral("?"));
    svg.setDescription(QStringLiteral("Glasslog"));
    QPainter painter(&svg);
    paint(painter, scene, theme);
    painter.end();

    // Qt lets control characters through, and not every version escapes the title.
    return QString::fromUtf8(file.data())
        .removeIf(is_forbidden_in_xml)
        .replace("<title>?<", "<title>" + xml_text(title) + "<")
        .toUtf8();
}

QString xml_text(const std::string& text) {
    return shown(text).removeIf(is_forbidden_in_xml).toHtmlEscaped();
}

std::string frame_path(const std::string& directory, int index) {
    return fmt::format("{}frame-{:05}.png", directory, index + 1);
}

}  // namespace glasslog::gui
