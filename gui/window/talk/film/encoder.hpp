#pragma once

// Turns frames into the bytes of a film.

#include "gui/window/talk/meter.hpp"

#include <QImage>
#include <QRegion>

#include <memory>
#include <vector>

namespace glasslog::gui::talk {

class Encoder {
public:
    virtual ~Encoder() = default;

    // The frame lasts for frame_time, and equals the previous one outside of `changed`.
    virtual Outcome add(const QImage& frame, const QRegion& changed) = 0;

    virtual Expected<QByteArray, Phrase> finish() = 0;
};

// The samples are frames from all parts of the film, at least one. They decide its colours.
std::unique_ptr<Encoder> make_gif_encoder(const std::vector<QImage>& samples);

// It runs ffmpeg. Both sides of the size must be even.
std::unique_ptr<Encoder> make_video_encoder(QSize size);

// The error says how to install it.
Outcome find_ffmpeg();

}  // namespace glasslog::gui::talk
