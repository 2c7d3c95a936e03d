#include "gui/window/talk/talk_files.hpp"

#include "gui/window/export/files.hpp"
#include "gui/window/talk/deck/deck.hpp"
#include "gui/window/talk/film/encoder.hpp"
#include "gui/window/talk/film/film.hpp"
#include "gui/window/talk/handout.hpp"
#include "gui/window/talk/slide_layout.hpp"

#include <QFileInfo>
#include <QSaveFile>

#include <algorithm>

namespace glasslog::gui::talk {
namespace {

constexpr int usual_picture_width = 2 * int(slide_extent.width);

bool is_film(ExportFormat format) {
    return format == ExportFormat::gif || format == ExportFormat::video;
}

Phrase failure_of(const QSaveFile& file) {
    return phrase("Cannot write %1: %2",
                  file.fileName().toStdString(),
                  file.errorString().toStdString());
}

// Without flush(), commit() overlooks a full disk, and replaces the old file with a truncated one.
Outcome save_file(const QString& path, const QByteArray& bytes) {
    QSaveFile file(path);
    const bool is_written = file.open(QIODevice::WriteOnly) && file.write(bytes) == bytes.size();
    if (is_written && file.flush() && file.commit()) return {};
    return Unexpected{failure_of(file)};
}

QStringList numbered_paths(const QString& stem, const QString& suffix, qsizetype count) {
    if (count == 1) return {stem + suffix};
    QStringList paths;
    for (int number = 1; number <= count; ++number)
        paths << stem + QString::asprintf("-%02d", number) + suffix;
    return paths;
}

QStringList choose_paths(const Destination& destination, ExportFormat format, qsizetype count) {
    QString path = destination.path;
    if (format_of(path) != format) path += QString(".") + suffix_of(format);
    const QString stem = path.left(path.lastIndexOf('.'));
    const QString suffix = path.mid(stem.size());
    const auto is_taken = [&](const QString& one) {
        return !destination.may_replace_others && one != destination.path && QFileInfo::exists(one);
    };
    QStringList paths = numbered_paths(stem, suffix, count);
    for (int copy = 2; std::ranges::any_of(paths, is_taken); ++copy)
        paths = numbered_paths(stem + QString(" (%1)").arg(copy), suffix, count);
    return paths;
}

// Returns the speaker's script.
QByteArray make_text(const Talk& talk) {
    std::string text;
    for (const Storyboard& run : talk.runs) {
        text += run.title + "\n\n";
        for (std::size_t i = 0; i < run.slides.size(); ++i) {
            const Slide& slide = run.slides[i];
            text += fmt::format("{:02} {}: {}\n", i + 1, slide.title, slide.sentence);
            if (slide.quiz) text += fmt::format("   {}\n", slide.quiz->text);
            text += fmt::format("   {}\n\n", join(slide.notes, "\n   "));
        }
    }
    return QByteArray::fromStdString(text);
}

QByteArray make_picture(const Scene& stage,
                        const std::string& title,
                        const ExportOrder& order,
                        int width) {
    return order.format == ExportFormat::svg ? svg_of(stage, title, order.theme)
                                             : png_of(stage, width, order.theme);
}

Expected<QByteArrayList, Phrase> make_pictures(const Talk& talk,
                                               const ExportOrder& order,
                                               int width,
                                               const Meter& meter) {
    QByteArrayList files;
    for (const Storyboard& run : talk.runs) {
        for (const Slide& slide : run.slides) {
            TRY(meter.reach(std::size_t(files.size()), talk.slide_count()));
            files << make_picture(StageCamera(run, talk.tr).still(slide),
                                  slide.sentence,
                                  order,
                                  width);
        }
    }
    return files;
}

Expected<QByteArray, Phrase> make_document(const Talk& talk,
                                           ExportFormat format,
                                           int width,
                                           const Meter& meter) {
    if (is_film(format)) return make_film(talk, format, width, meter);
    if (format == ExportFormat::deck) return make_deck(talk, width, meter);
    if (format == ExportFormat::handout) return make_handout(talk, meter);
    return make_text(talk);
}

Expected<QByteArrayList, Phrase> make_files(const ExportOrder& order,
                                            int width,
                                            const Meter& meter) {
    if (order.picture)
        return QByteArrayList{make_picture(*order.picture, "Glasslog", order, width)};
    const Motion motion = is_film(order.format) ? Motion::kept : Motion::dropped;
    const double playing_share = is_film(order.format) ? 0.1 : 0.4;
    Talk talk{{}, order.language, order.theme};
    for (const ExportedRun& run : order.runs) {
        const Meter part =
            meter.between(0, playing_share).part(talk.runs.size(), order.runs.size());
        talk.runs.push_back(TRY(make_storyboard(run, talk.tr, motion, part)));
    }
    const Meter rest = meter.between(playing_share, 1);
    if (order.format == ExportFormat::png || order.format == ExportFormat::svg)
        return make_pictures(talk, order, width, rest);
    const QByteArray document = TRY(make_document(talk, order.format, width, rest));
    return QByteArrayList{document};
}

}  // namespace

std::optional<ExportFormat> format_of(const QString& path) {
    for (int i = 0; i <= int(ExportFormat::text); ++i) {
        if (QFileInfo(path).suffix().toLower() == suffix_of(ExportFormat(i)))
            return ExportFormat(i);
    }
    return std::nullopt;
}

Expected<QStringList, Phrase> write_files(const ExportOrder& order,
                                          const Destination& destination,
                                          const Meter& meter) {
    if (order.format == ExportFormat::video) TRY(find_ffmpeg());
    if (QSaveFile trial(destination.path); !trial.open(QIODevice::WriteOnly))
        return Unexpected{failure_of(trial)};
    const int usual_width = is_film(order.format) ? usual_film_width : usual_picture_width;
    const QByteArrayList files =
        TRY(make_files(order, destination.width.value_or(usual_width), meter));
    TRY(meter.reach(1));

    QStringList paths = choose_paths(destination, order.format, files.size());
    for (qsizetype i = 0; i < files.size(); ++i)
        TRY(save_file(paths[i], files[i]));
    return paths;
}

}  // namespace glasslog::gui::talk
