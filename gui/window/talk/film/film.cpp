#include "gui/window/talk/film/film.hpp"

#include "gui/app/lesson/sentence.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/scene/drawing/changes.hpp"
#include "gui/window/paint/paint_cache.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/talk/film/encoder.hpp"
#include "gui/window/talk/slide_layout.hpp"

#include <QPainter>

#include <algorithm>

namespace glasslog::gui::talk {
namespace {

constexpr int film_width_max = 3840;
constexpr std::size_t palette_samples_max = 12;
constexpr std::size_t gliding_frames = 8;

// The film of one step has no other words while it moves, so the dim sentence must be legible.
constexpr double dim_caption_opacity = 0.65;

// Returns the question that a slide puts to the audience, or "".
std::string open_question(const Slide& slide) {
    return slide.quiz && !slide.quiz->is_revealed ? slide.quiz->text : "";
}

// Counts the motion, and the rest after it. People read about 17 letters in a second.
std::size_t frame_count_of(const Slide& slide) {
    constexpr std::size_t resting_frames_min = 50;
    const std::size_t reading = (slide.sentence.size() + open_question(slide).size()) * 3 / 2;
    return std::max(slide.motion.size() + resting_frames_min, slide.early_frame_count + reading);
}

// Returns the sentence and the question, in a scene that is as high as they are.
Scene caption_of(const Slide& slide, Size room) {
    const std::string question = open_question(slide);
    const double question_height = question.empty() ? 0 : 50;
    Easing easing;
    Surface surface{.easing = easing};
    const double y = add_sentence(surface,
                                  {0, 0, room.width, room.height - question_height},
                                  {slide.sentence, slide.stressed, slide.stress},
                                  {Color::on_band, 32, Weight::medium});
    draw_text(surface.scene, {0, y + 32}, question, {Color::key_4, 28, Weight::bold}, room.width);
    surface.scene.resize({room.width, y + question_height});
    return std::move(surface.scene);
}

// Returns all of a frame but its stage.
Scene backdrop_of(const Storyboard& run, std::size_t index, double caption_opacity) {
    const Slide& slide = run.slides[index];
    Scene scene(slide_extent, Color::ground);
    draw_runs(scene,
              {slide_margin, 36},
              {{run.title + "  ›  ", {Color::text_soft, 22}},
               {slide.title, {Color::text, 22, Weight::bold}}});
    const std::vector<Box> dots = progress_dots(run, index);
    for (std::size_t i = 0; i < dots.size(); ++i)
        scene.ellipse(dots[i], Look::solid(i <= index ? Color::accent : Color::wire));

    const Box band = band_place(run);
    scene.rectangle(band.adjusted(-2, 0, 2, 2), Look::solid(Color::band));
    Scene caption = caption_of(slide, {band.width - 2 * slide_margin, band.height - 24});
    caption.fade(0, caption_opacity);
    scene.add(caption, Box::around(band.center(), caption.size()).top_left());
    return scene;
}

// Holds the present frame, and paints only what differs in the next one.
class Projector {
public:
    Projector(QSize size, Theme theme) : image_(size, QImage::Format_RGB32), theme_(theme) {}

    void begin_slide(const Storyboard& run, std::size_t index, double caption_opacity = 1) {
        backdrop_ = backdrop_of(run, index, caption_opacity);
        place_ = stage_place(run);
        stage_ = Scene();
    }

    // Returns the pixels that may have changed.
    QRegion show(Scene stage) {
        const QTransform to_image = QTransform::fromScale(image_.width() / slide_extent.width,
                                                          image_.height() / slide_extent.height);
        const QTransform from_stage = fitting(stage.size(), place_) * to_image;
        QPainter painter(&image_);
        QRegion changed;
        if (stage.size() == stage_.size()) {
            for (const Box& box : changed_boxes(stage_, stage))
                changed += from_stage.mapRect(rect_of(box)).toAlignedRect() & image_.rect();
        } else {
            changed = image_.rect();
            painter.setTransform(to_image);
            paint(painter, backdrop_, theme_, changed, cache_);
        }
        const QRegion damage = changed & to_image.mapRect(rect_of(place_)).toRect();
        painter.resetTransform();
        painter.setClipRegion(damage);
        painter.setTransform(from_stage);
        paint(painter, stage, theme_, damage, cache_);
        stage_ = std::move(stage);
        return changed;
    }

    const QImage& image() const { return image_; }

private:
    QImage image_;
    Theme theme_;
    PaintCache cache_;
    Scene backdrop_ = Scene();
    Scene stage_ = Scene();
    Box place_;
};

// The middle of a motion has the colours of what is gone at its end.
std::vector<QImage> palette_samples(const Talk& talk, Projector& projector) {
    const std::size_t stride = talk.slide_count() / palette_samples_max + 1;
    std::vector<QImage> samples;
    for (const Storyboard& run : talk.runs) {
        for (std::size_t i = 0; i < run.slides.size(); i += stride) {
            const Slide& slide = run.slides[i];
            StageCamera camera(run, talk.tr);
            projector.begin_slide(run, i);
            projector.show(camera.still(slide));
            samples.push_back(projector.image());
            if (slide.motion.empty()) continue;
            projector.begin_slide(run, i, dim_caption_opacity);
            projector.show(camera.next_frame(slide.motion[slide.motion.size() / 2], {}));
            samples.push_back(projector.image());
        }
    }
    return samples;
}

Outcome shoot(const Storyboard& run,
              const Translator& tr,
              Projector& projector,
              Encoder& encoder,
              const Meter& meter) {
    // A slide program shows the first frame as the film's picture, so nothing may fade in there.
    StageCamera camera(run, tr);
    const Slide& first = run.slides.front();
    for (std::size_t frame = 0; frame < gliding_frames; ++frame)
        camera.next_frame(first.motion.empty() ? first.stage : first.motion.front(), {});

    for (std::size_t i = 0; i < run.slides.size(); ++i) {
        const Slide& slide = run.slides[i];
        const std::size_t count = frame_count_of(slide);
        projector.begin_slide(run, i == 0 ? 0 : i - 1, dim_caption_opacity);
        for (std::size_t frame = 0; frame < count; ++frame) {
            TRY(meter.part(i, run.slides.size()).reach(frame, count));
            if (frame == slide.early_frame_count) projector.begin_slide(run, i);
            QRegion changed;
            if (frame < slide.motion.size())
                changed = projector.show(camera.next_frame(slide.motion[frame], {}));
            else if (frame < slide.motion.size() + gliding_frames)
                changed = projector.show(camera.next_frame(slide.stage, slide.highlights));
            TRY(encoder.add(projector.image(), changed));
        }
    }
    return {};
}

}  // namespace

Expected<QByteArray, Phrase> make_film(const Talk& talk,
                                       ExportFormat format,
                                       int width,
                                       const Meter& meter) {
    const int half = std::min(width, film_width_max) / 2;
    const QSize size = QSize(half, half * 9 / 16) * 2;
    Projector projector(size, talk.theme);
    const std::unique_ptr<Encoder> encoder =
        format == ExportFormat::gif ? make_gif_encoder(palette_samples(talk, projector))
                                    : make_video_encoder(size);
    for (std::size_t i = 0; i < talk.runs.size(); ++i)
        TRY(shoot(talk.runs[i], talk.tr, projector, *encoder, meter.part(i, talk.runs.size())));
    return encoder->finish();
}

}  // namespace glasslog::gui::talk
