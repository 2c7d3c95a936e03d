#include "gui/app/lesson/sentence.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/stage/model/terms.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace glasslog::gui {
namespace {

// Breaks a sentence into lines, and knows where each of its bytes is drawn.
class Typesetter {
public:
    Typesetter(const BandSentence& sentence, Box box, const Letters& letters)
        : text_(sentence.text),
          box_(box),
          plain_(letters),
          strong_{sentence.stress, letters.pixels, Weight::bold} {
        const std::size_t at =
            sentence.stressed.empty() ? text_.npos : find_words(text_, sentence.stressed);
        if (at != text_.npos) stress_ = {at, at + sentence.stressed.size()};

        // Bold letters are wider, so each line leaves room for all of them.
        const double spare = strong_.width(sentence.stressed) - plain_.width(sentence.stressed);
        for (const std::string& line : plain_.wrap(text_, box.width - spare)) {
            const std::size_t begin = text_.find(line, lines_.empty() ? 0 : lines_.back().end);
            lines_.push_back({begin, begin + line.size()});
        }
    }

    double height() const { return double(lines_.size()) * plain_.line_height(); }

    void draw(Scene& scene) const {
        Point at(box_.x, box_.y + plain_.line_height() / 2);
        for (const Range line : lines_) {
            for (const TextRun& run : runs_of(line))
                at.x = draw_runs(scene, at, {run});
            at = {box_.x, at.y + plain_.line_height()};
        }
    }

    // If the term is broken across lines, this returns its first part.
    Box box_of(const TermUse& use) const {
        const auto line = std::ranges::upper_bound(lines_, use.begin, {}, &Range::end);
        return {box_.x + width({line->begin, use.begin}),
                box_.y + double(line - lines_.begin()) * plain_.line_height(),
                width({use.begin, std::min(use.end, line->end)}),
                plain_.line_height()};
    }

private:
    struct Range {
        std::size_t begin = 0;
        std::size_t end = 0;
    };

    std::vector<TextRun> runs_of(Range range) const {
        const std::size_t from = std::clamp(stress_.begin, range.begin, range.end);
        const std::size_t to = std::clamp(stress_.end, range.begin, range.end);
        std::vector<TextRun> runs{{text_.substr(range.begin, from - range.begin), plain_},
                                  {text_.substr(from, to - from), strong_},
                                  {text_.substr(to, range.end - to), plain_}};
        std::erase_if(runs, [](const TextRun& run) { return run.text.empty(); });
        return runs;
    }

    double width(Range range) const {
        double sum = 0;
        for (const TextRun& run : runs_of(range))
            sum += run.letters.width(run.text) - run.letters.width("");
        return sum;
    }

    const std::string& text_;
    Box box_;
    Letters plain_;
    Letters strong_;
    Range stress_;
    std::vector<Range> lines_;
};

void add_sentence_term(Surface& surface,
                       Box box,
                       const TermUse& use,
                       const BandSentence& sentence) {
    const std::string id = "sentence/" + std::string(use.term->name());
    const double y = box.y + box.height * 0.93;
    surface.scene.line({box.x + 1, y},
                       {box.right(), y},
                       surface.hovered == id ? Look::stroke(Color::on_band, 2)
                                             : Look::stroke(Color::band_edge, 2, Dash::dotted));
    surface.add(
        {.id = id,
         .box = box,
         .name = surface.tr("What does “%1” mean?",
                            sentence.text.substr(use.begin, use.end - use.begin)),
         .corner = 4,
         .press = [explain = sentence.explain, term = use.term] { explain(term->subject()); }});
}

}  // namespace

double wrapped_height(const Letters& letters, const std::string& text, double width) {
    return double(letters.wrap(text, width).size()) * letters.line_height();
}

Letters letters_to_fill(Letters letters, const std::string& text, Box box) {
    while (letters.pixels > type::pixels_min &&
           wrapped_height(letters, text, box.width) > box.height)
        --letters.pixels;
    return letters;
}

double add_sentence(Surface& surface, Box box, const BandSentence& sentence, Letters letters) {
    while (box.height > 0 && letters.pixels > type::pixels_min &&
           Typesetter(sentence, box, letters).height() > box.height)
        --letters.pixels;
    const Typesetter set(sentence, box, letters);
    set.draw(surface.scene);
    box.height = set.height();
    describe(surface, "sentence", box, sentence.text);
    if (!sentence.explain) return box.bottom();
    std::set<const Term*> marked;
    for (const TermUse& use : find_terms(sentence.text, surface.tr)) {
        if (marked.insert(use.term).second)
            add_sentence_term(surface, set.box_of(use), use, sentence);
    }
    return box.bottom();
}

}  // namespace glasslog::gui
