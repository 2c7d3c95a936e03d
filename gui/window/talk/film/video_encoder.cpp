#include "gui/window/talk/film/encoder.hpp"
#include "gui/window/talk/storyboard.hpp"

#include <QFile>
#include <QProcess>
#include <QStandardPaths>
#include <QTemporaryDir>

namespace glasslog::gui::talk {
namespace {

constexpr int ffmpeg_patience_ms = 120'000;

// H.264 with 4:2:0 is what PowerPoint, browsers and phones all play.
constexpr const char* ffmpeg_options =
    "-loglevel error -f rawvideo -pixel_format rgb32 -video_size %1x%2 -framerate 1000/%3 -i - "
    "-vf scale=out_color_matrix=bt709 -colorspace bt709 -pix_fmt yuv420p "
    "-c:v libx264 -preset veryfast -crf 20 -movflags +faststart";

class VideoEncoder final : public Encoder {
public:
    explicit VideoEncoder(QSize size) {
        const QString options = QString(ffmpeg_options)
                                    .arg(size.width())
                                    .arg(size.height())
                                    .arg(frame_time.milliseconds());
        ffmpeg_.start("ffmpeg", options.split(' ') << file_.fileName());
    }

    ~VideoEncoder() override {
        ffmpeg_.kill();
        ffmpeg_.waitForFinished();
    }

    Outcome add(const QImage& frame, const QRegion& /*changed*/) override {
        if (!ffmpeg_.waitForStarted()) return Unexpected{failure()};
        ffmpeg_.write(reinterpret_cast<const char*>(frame.constBits()), frame.sizeInBytes());
        while (ffmpeg_.bytesToWrite() > 0) {
            if (!ffmpeg_.waitForBytesWritten(ffmpeg_patience_ms)) return Unexpected{failure()};
        }
        return {};
    }

    Expected<QByteArray, Phrase> finish() override {
        ffmpeg_.closeWriteChannel();
        const bool has_succeeded = ffmpeg_.waitForFinished(ffmpeg_patience_ms) &&
                                   ffmpeg_.exitStatus() == QProcess::NormalExit &&
                                   ffmpeg_.exitCode() == 0;
        if (!has_succeeded || !file_.open(QIODevice::ReadOnly)) return Unexpected{failure()};
        return file_.readAll();
    }

private:
    Phrase failure() {
        ffmpeg_.waitForFinished(1'000);
        const QString said = QString::fromUtf8(ffmpeg_.readAllStandardError()).section('\n', 0, 0);
        const QString reason = said.isEmpty() ? ffmpeg_.errorString() : said;
        return phrase("%1 has failed: %2", "ffmpeg", reason.toStdString());
    }

    QTemporaryDir directory_;
    QFile file_{directory_.filePath("film.mp4")};
    QProcess ffmpeg_;
};

}  // namespace

std::unique_ptr<Encoder> make_video_encoder(QSize size) {
    return std::make_unique<VideoEncoder>(size);
}

Outcome find_ffmpeg() {
    if (!QStandardPaths::findExecutable("ffmpeg").isEmpty()) return {};
    return Unexpected{
        phrase("A video needs ffmpeg: run “sudo apt install ffmpeg”, or export a GIF.")};
}

}  // namespace glasslog::gui::talk
