#include "gui/scene/drawing/changes.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

namespace glasslog::gui {
namespace {

// Finds the drawables of a scene by their places, however far they have moved in its list.
class PlaceIndex {
public:
    explicit PlaceIndex(const std::vector<Drawable>& drawables)
        : drawables_(drawables), first_(bucket_count, drawables.size()), next_(drawables.size()) {
        for (std::size_t i = drawables.size(); i-- > 0;) {
            std::size_t& first = first_[bucket_of(drawables[i].box)];
            next_[i] = first;
            first = i;
        }
    }

    // Returns the first position from `from` on that has an equal drawable, or else the end.
    std::size_t find(const Drawable& wanted, std::size_t from) const {
        const std::size_t end = drawables_.size();
        std::size_t at = first_[bucket_of(wanted.box)];
        for (int tries = 0; at < end && tries < tries_max; ++tries, at = next_[at]) {
            if (at >= from && drawables_[at].box == wanted.box && drawables_[at] == wanted)
                return at;
        }
        return end;
    }

private:
    static constexpr int bucket_bits = 11;
    static constexpr std::size_t bucket_count = 1 << bucket_bits;
    static constexpr int tries_max = 64;

    static std::size_t bucket_of(const Box& box) {
        const auto bits = std::bit_cast<std::uint64_t>(box.x + box.y * 1021.7 + box.width * 3.1);
        return std::size_t(bits * 0x9E3779B97F4A7C15U >> (64 - bucket_bits));
    }

    const std::vector<Drawable>& drawables_;
    std::vector<std::size_t> first_;
    std::vector<std::size_t> next_;  // the following drawable in the same bucket
};

// Returns the area that a box gains when it is united with another one.
double growth_of(const Box& box, const Box& other) {
    const Box both = box.united(other);
    return both.width * both.height - box.width * box.height;
}

// Unites the box with those that it overlaps. If there is no room, it joins a near one.
void add_box(std::vector<Box>& boxes, Box box) {
    while (true) {
        // Consecutive drawables usually belong to one thing, so the last box is the likeliest.
        std::size_t other = boxes.size();
        while (other > 0 && !boxes[other - 1].intersects(box))
            --other;
        if (other == 0 && boxes.size() < changed_boxes_max) return boxes.push_back(box);
        const auto growth = [&box](const Box& one) { return growth_of(one, box); };
        const auto joined = other > 0 ? boxes.begin() + std::ptrdiff_t(other - 1)
                                      : std::ranges::min_element(boxes, {}, growth);
        box = box.united(*joined);
        boxes.erase(joined);
    }
}

}  // namespace

// The corners of a line reach beyond its width, and accents beyond the box of a text.
Box reach_of(const Drawable& drawable) {
    const bool is_text = drawable.shape == Shape::text;
    return drawable.box.grown(is_text ? drawable.letters.pixels * 0.3
                                      : 2 + drawable.look.width * 2);
}

// Finds drawables that both have in the same order; all others have changed.
std::vector<Box> changed_boxes(const Scene& before, const Scene& after) {
    const std::vector<Drawable>& old = before.drawables();
    const PlaceIndex index(old);
    std::vector<Box> boxes;
    std::size_t next = 0;
    const auto remove_up_to = [&](std::size_t end) {
        for (; next < end; ++next)
            add_box(boxes, reach_of(old[next]));
    };
    for (const Drawable& drawable : after.drawables()) {
        const std::size_t same = index.find(drawable, next);
        if (same == old.size()) {
            add_box(boxes, reach_of(drawable));
            continue;
        }
        remove_up_to(same);
        ++next;
    }
    remove_up_to(old.size());
    return boxes;
}

}  // namespace glasslog::gui
