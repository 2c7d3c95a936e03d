#include "gui/window/talk/film/encoder.hpp"
#include "gui/window/talk/storyboard.hpp"

#include <algorithm>
#include <cgif.h>
#include <cstring>
#include <map>

namespace glasslog::gui::talk {
namespace {

// One more index marks the pixels that a frame leaves unchanged.
constexpr qsizetype gif_colors_max = 255;

// Every fourth row has enough of each colour.
std::map<QRgb, std::int64_t> count_colors(const std::vector<QImage>& images) {
    std::map<QRgb, std::int64_t> counts;
    for (const QImage& image : images) {
        for (int y = 0; y < image.height(); y += 4) {
            const auto* run = reinterpret_cast<const QRgb*>(image.constScanLine(y));
            for (const QRgb* const end = run + image.width(); run != end;) {
                const QRgb* const next =
                    std::find_if(run, end, [run](QRgb c) { return c != *run; });
                counts[*run] += next - run;
                run = next;
            }
        }
    }
    return counts;
}

std::int64_t squared_distance(QRgb a, QRgb b) {
    const std::int64_t red = qRed(a) - qRed(b);
    const std::int64_t green = qGreen(a) - qGreen(b);
    const std::int64_t blue = qBlue(a) - qBlue(b);
    return red * red + green * green + blue * blue;
}

// It always adds the colour whose pixels have the largest error in sum. Flat areas thus keep their
// exact colours, the rest goes to the edges of letters, and nothing needs dithering.
QList<QRgb> choose_palette(const std::vector<QImage>& samples) {
    struct Candidate {
        QRgb color;
        std::int64_t count;
        std::int64_t error;
    };

    std::vector<Candidate> candidates;
    for (const auto& [color, count] : count_colors(samples))
        candidates.push_back({color, count, INT64_MAX});
    QList<QRgb> palette{qRgb(255, 255, 255)};
    while (palette.size() < gif_colors_max) {
        const QRgb newest = palette.back();
        const Candidate* worst = &candidates.front();
        for (Candidate& one : candidates) {
            one.error = std::min(one.error, one.count * squared_distance(one.color, newest));
            if (one.error > worst->error) worst = &one;
        }
        if (worst->error == 0) break;
        palette << worst->color;
    }
    return palette;
}

// A picture is written when the next one differs from it, because only then is its delay known.
class GifEncoder final : public Encoder {
public:
    explicit GifEncoder(const std::vector<QImage>& samples)
        : palette_(choose_palette(samples)),
          size_(samples.front().size()),
          pixels_(std::size_t(size_.width()) * std::size_t(size_.height())) {
        for (const QRgb color : std::as_const(palette_)) {
            for (const int channel : {qRed(color), qGreen(color), qBlue(color)})
                table_.push_back(std::uint8_t(channel));
        }
        CGIF_Config config{};
        config.pGlobalPalette = table_.data();
        config.numGlobalPaletteEntries = std::uint16_t(palette_.size());
        config.attrFlags = CGIF_ATTR_IS_ANIMATED;
        config.width = std::uint16_t(size_.width());
        config.height = std::uint16_t(size_.height());
        config.pContext = &bytes_;
        config.pWriteFn = [](void* bytes, const std::uint8_t* data, std::size_t size) {
            static_cast<QByteArray*>(bytes)->append(QByteArrayView(data, qsizetype(size)));
            return 0;
        };
        gif_.reset(cgif_newgif(&config));
    }

    Outcome add(const QImage& frame, const QRegion& changed) override {
        if (!changed.isEmpty() && delay_ > Duration()) TRY(write_picture());
        for (const QRect& rect : changed) {
            const QImage part = frame.copy(rect).convertToFormat(QImage::Format_Indexed8, palette_);
            for (int y = 0; y < rect.height(); ++y) {
                const std::ptrdiff_t at = std::ptrdiff_t(rect.y() + y) * size_.width() + rect.x();
                std::memcpy(pixels_.data() + at, part.constScanLine(y), std::size_t(rect.width()));
            }
        }
        delay_ = delay_ + frame_time;
        return {};
    }

    Expected<QByteArray, Phrase> finish() override {
        TRY(write_picture());
        TRY(outcome_of(cgif_close(gif_.release())));
        return bytes_;
    }

private:
    static Outcome outcome_of(int code) {
        if (code == CGIF_OK) return {};
        return Unexpected{phrase("%1 has failed: %2", "cgif", code)};
    }

    Outcome write_picture() {
        CGIF_FrameConfig config{};
        config.pImageData = pixels_.data();
        config.genFlags = CGIF_FRAME_GEN_USE_TRANSPARENCY | CGIF_FRAME_GEN_USE_DIFF_WINDOW;
        config.delay = std::uint16_t(std::exchange(delay_, {}).milliseconds() / 10);
        return outcome_of(gif_ ? cgif_addframe(gif_.get(), &config) : int(CGIF_EALLOC));
    }

    QList<QRgb> palette_;
    std::vector<std::uint8_t> table_;  // the palette as cgif wants it
    QSize size_;
    std::vector<std::uint8_t> pixels_;
    Duration delay_;
    QByteArray bytes_;
    std::unique_ptr<CGIF, int (*)(CGIF*)> gif_{nullptr, cgif_close};  // last: closing writes bytes
};

}  // namespace

std::unique_ptr<Encoder> make_gif_encoder(const std::vector<QImage>& samples) {
    return std::make_unique<GifEncoder>(samples);
}

}  // namespace glasslog::gui::talk
