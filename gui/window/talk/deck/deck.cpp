#include "gui/window/talk/deck/deck.hpp"

#include "gui/app/lesson/sentence.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/stage/model/terms.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/talk/deck/package.hpp"
#include "gui/window/talk/deck/shape_tree.hpp"
#include "gui/window/talk/slide_layout.hpp"

#include <algorithm>
#include <set>
#include <span>

namespace glasslog::gui::talk {
namespace {

constexpr const char* presentation_part = "ppt/presentation.xml";
constexpr const char* master_part = "ppt/slideMasters/slideMaster1.xml";
constexpr const char* layout_part = "ppt/slideLayouts/slideLayout1.xml";
constexpr const char* notes_master_part = "ppt/notesMasters/notesMaster1.xml";

constexpr int first_slide_id = 256;  // the lowest that the standard allows
constexpr double quiz_left = 760;
constexpr Box cover_column{110, 0, 1146, 0};
constexpr std::size_t summary_terms_max = 8;  // on one slide, and from one run

// A computer without Arial takes DejaVu Sans, which is wider than the font that we measure with.
Letters deck_letters(const Letters& letters, const std::string& text, Box box) {
    box.width *= 0.85;
    return letters_to_fill(letters, text, box);
}

// A run teaches those terms of its sentences that come last in the course.
std::vector<const Term*> taught_terms(const Talk& talk) {
    std::set<const Term*> taught;
    for (const Storyboard& run : talk.runs) {
        std::set<const Term*> used;
        for (const Slide& slide : run.slides) {
            for (const TermUse& use : find_terms(slide.sentence, talk.tr))
                used.insert(use.term);
        }
        while (used.size() > summary_terms_max)
            used.erase(used.begin());
        taught.merge(used);
    }
    return {taught.begin(), taught.end()};
}

DeckShape text_shape(const std::string& text,
                     Box box,
                     Letters letters,
                     Placeholder placeholder = {}) {
    return {.name = text,
            .box = box,
            .paragraphs = {Paragraph{{text, deck_letters(letters, text, box)}}},
            .placeholder = placeholder};
}

Box cover_row(double y, double height) {
    return {cover_column.x, y, cover_column.width, height};
}

// A small log is the ornament of a title slide.
void add_ornament(ShapeTree& shapes, double y, const Translator& tr) {
    for (int i = 0; i < 5; ++i) {
        shapes.add({tr("Decoration"),
                    {cover_column.x + 56 * i, y, 48, 44},
                    Look::solid(Color(int(Color::key_0) + i), 8)});
    }
}

void add_quiz_shapes(ShapeTree& shapes, const Quiz& quiz, Box box) {
    constexpr double question_height = 58;
    constexpr double gap = 8;
    shapes.add(text_shape(quiz.text,
                          {box.x, box.y, box.width, question_height - gap},
                          {Color::on_band, 22, Weight::bold}));
    const double pitch =
        std::min(52.0, (box.height - question_height) / double(quiz.choices.size()));
    for (std::size_t i = 0; i < quiz.choices.size(); ++i) {
        const bool is_right = quiz.is_revealed && i == quiz.right;
        const Color color = is_right ? Color::band_good : Color::on_band;
        const Box row{box.x, box.y + question_height + pitch * double(i), box.width, pitch - gap};
        const Letters letters = deck_letters({color, 21, bold_if(is_right)},
                                             quiz.choices[i],
                                             row.adjusted(0, 0, -90, 0));
        shapes.add({.name = choice_letter(i),
                    .box = row,
                    .look = Look::framed(is_right ? color : Color::none, 2, Color::band_raised, 10),
                    .paragraphs = {Paragraph{{choice_letter(i) + "   ", {color, 21, Weight::bold}},
                                             {quiz.choices[i] + (is_right ? "  ✓" : ""), letters}}},
                    .padding = 16});
    }
}

Paragraph stressed_sentence(const Slide& slide, const Letters& letters) {
    const std::string& text = slide.sentence;
    const std::size_t begin = slide.stressed.empty() ? text.npos : find_words(text, slide.stressed);
    if (begin == text.npos) return {{text, letters}};
    return {
        {text.substr(0, begin), letters},
        {text.substr(begin, slide.stressed.size()), {slide.stress, letters.pixels, Weight::bold}},
        {text.substr(begin + slide.stressed.size()), letters}};
}

void add_band_shapes(ShapeTree& shapes, const Slide& slide, Box band, const Translator& tr) {
    shapes.add({tr("Decoration"), band.adjusted(0, 0, 0, 0.4), Look::solid(Color::band)});
    Box box = band.adjusted(slide_margin, 12, -slide_margin, -12);
    const Box quiz_box = box.adjusted(quiz_left - box.x, -2, 8, 2);
    if (slide.quiz) box.width = quiz_left - 2 * slide_margin;
    const Letters letters =
        deck_letters({Color::on_band, slide.quiz ? 29 : 34}, slide.sentence, box);
    shapes.add({slide.title, box, {}, {stressed_sentence(slide, letters)}, Placeholder::body});
    if (slide.quiz) add_quiz_shapes(shapes, *slide.quiz, quiz_box);
}

class DeckWriter {
public:
    DeckWriter(const Talk& talk, int picture_width) : talk_(talk), picture_width_(picture_width) {}

    void add_contents();
    void add_cover(const Storyboard& run);
    void add_slide(const Storyboard& run, std::size_t index);
    void add_summary(std::span<const Term* const> shown);
    Expected<QByteArray, Phrase> finish();

private:
    ShapeTree blank() const { return {talk_.theme, talk_.tr.language()}; }

    // Fills in the number of the slide that is being made.
    QString numbered(const char* path) const { return QString(path).arg(slide_ids_.size() + 1); }

    QString slide_part() const { return numbered("ppt/slides/slide%1.xml"); }

    void append(const ShapeTree& shapes, Color background, const std::vector<std::string>& notes);
    void add_speaker(ShapeTree& shapes) const;
    void add_masters();

    const Talk& talk_;
    int picture_width_;
    Package package_;
    QStringList slide_ids_;
};

void DeckWriter::append(const ShapeTree& shapes,
                        Color background,
                        const std::vector<std::string>& notes) {
    const QString slide = slide_part();
    const QString notes_part = numbered("ppt/notesSlides/notesSlide%1.xml");
    package_.add_xml(slide, "presentationml.slide", shapes.slide(background));
    package_.relate(slide, "slideLayout", layout_part);
    package_.relate(slide, "notesSlide", notes_part);
    package_.add_xml(notes_part, "presentationml.notesSlide", shapes.notes(notes));
    package_.relate(notes_part, "notesMaster", notes_master_part);
    package_.relate(notes_part, "slide", slide);
    const QString id = QString::number(first_slide_id + slide_ids_.size());
    slide_ids_ << QString(R"(<p:sldId id="%1" r:id="%2"/>)")
                      .arg(id, package_.relate(presentation_part, "slide", slide));
}

void DeckWriter::add_speaker(ShapeTree& shapes) const {
    shapes.add(
        text_shape(talk_.tr("Your name"), cover_row(616, 44), {Color::on_band, 28, Weight::bold}));
}

void DeckWriter::add_contents() {
    ShapeTree shapes = blank();
    shapes.add(text_shape(talk_.title(),
                          cover_row(140, 110),
                          {Color::on_band, 62, Weight::bold},
                          Placeholder::title));
    const auto count = int(talk_.runs.size());
    const int pixels = std::clamp(225 / count, 6, 32);
    DeckShape list{.name = talk_.title(),
                   .box = cover_row(262, 1.45 * pixels * count),
                   .placeholder = Placeholder::body};
    std::vector<std::string> notes;
    for (const Storyboard& run : talk_.runs) {
        const std::string number = std::to_string(notes.size() + 1);
        list.paragraphs.push_back({{number + "   ", {Color::key_4, pixels, Weight::bold}},
                                   {run.title, {Color::on_band, pixels}}});
        notes.push_back(number + ". " + run.about);
    }
    shapes.add(list);
    add_speaker(shapes);
    add_ornament(shapes, 80, talk_.tr);
    append(shapes, Color::band, notes);
}

void DeckWriter::add_cover(const Storyboard& run) {
    ShapeTree shapes = blank();
    shapes.add(text_shape(run.title,
                          cover_row(250, 170),
                          {Color::on_band, 62, Weight::bold},
                          Placeholder::title));
    if (!run.about.empty())
        shapes.add(
            text_shape(run.about, cover_row(425, 110), {Color::on_band, 30}, Placeholder::body));
    if (talk_.runs.size() == 1) add_speaker(shapes);
    const std::string source = run.part.empty() ? "Glasslog" : "Glasslog  ·  " + run.part;
    shapes.add(text_shape(source, cover_row(660, 40), {Color::key_4, 22}));
    add_ornament(shapes, 190, talk_.tr);
    std::vector<std::string> titles;
    for (const Slide& slide : run.slides)
        titles.push_back(slide.title);
    append(shapes, Color::band, {join(titles, " → ")});
}

void DeckWriter::add_slide(const Storyboard& run, std::size_t index) {
    const Slide& slide = run.slides[index];
    ShapeTree shapes = blank();
    const Box heading{slide_margin, 16, 1040, 40};
    const std::string origin = run.title + "  ›  ";
    const Letters letters =
        deck_letters({Color::text, 24, Weight::bold}, origin + slide.title, heading);
    const Paragraph title{{origin, {Color::text_soft, letters.pixels}}, {slide.title, letters}};
    shapes.add({run.title, heading, {}, {title}, Placeholder::title});

    StageCamera camera(run, talk_.tr);
    const Scene stage = camera.still(slide);
    const QString image = numbered("ppt/media/image%1.png");
    const QRectF place = fitting(stage.size(), stage_place(run))
                             .mapRect(QRectF(0, 0, stage.size().width, stage.size().height));
    package_.add_png(image, png_of(stage, picture_width_, talk_.theme));
    shapes.add_picture(package_.relate(slide_part(), "image", image),
                       {place.x(), place.y(), place.width(), place.height()},
                       camera.description());

    add_band_shapes(shapes, slide, band_place(run), talk_.tr);
    const std::vector<Box> dots = progress_dots(run, index);
    for (std::size_t i = 0; i < dots.size(); ++i) {
        const Color color = i <= index ? Color::accent : Color::wire;
        shapes.add({talk_.tr("Decoration"), dots[i], Look::solid(color, dots[i].width / 2)});
    }
    append(shapes, Color::ground, slide.notes);
}

void DeckWriter::add_summary(std::span<const Term* const> shown) {
    constexpr double gap = 14;
    constexpr double padding = 20;
    constexpr Box area{slide_margin, 116, slide_extent.width - 2 * slide_margin, 620};
    const Translator& tr = talk_.tr;
    ShapeTree shapes = blank();
    shapes.add(text_shape(tr("What to remember"),
                          {area.x, 28, area.width, 70},
                          {Color::on_band, 44, Weight::bold},
                          Placeholder::title));
    const std::size_t row_count = std::max<std::size_t>((shown.size() + 1) / 2, 3);
    const Size pitch{(area.width + gap) / 2, (area.height + gap) / double(row_count)};
    for (std::size_t i = 0; i < shown.size(); ++i) {
        const Explanation term = shown[i]->explanation(tr);
        const std::size_t row = i / 2;
        const Box card{area.x + pitch.width * double(i % 2),
                       area.y + pitch.height * double(row),
                       pitch.width - gap,
                       pitch.height - gap};
        const Letters letters = deck_letters({Color::on_band, row_count > 3 ? 20 : 24},
                                             term.summary,
                                             card.adjusted(padding, 50, -padding, 0));
        shapes.add({.name = term.title,
                    .box = card,
                    .look = Look::solid(Color::band_raised, 12),
                    .paragraphs = {Paragraph{{term.title, {Color::key_4, 27, Weight::bold}}},
                                   Paragraph{{term.summary, letters}}},
                    .padding = padding});
    }
    append(shapes, Color::band, {tr("Ask the audience where each of these was in the pictures.")});
}

// PowerPoint offers to repair a deck unless each master has a theme of its own.
void DeckWriter::add_masters() {
    const QString slide_theme = "ppt/theme/theme1.xml";
    const QString notes_theme = "ppt/theme/theme2.xml";
    const QString layout = package_.relate(master_part, "slideLayout", layout_part);
    package_.add_xml(master_part,
                     "presentationml.slideMaster",
                     part_template("master").arg(layout));
    package_.add_xml(layout_part, "presentationml.slideLayout", part_template("layout"));
    package_.add_xml(notes_master_part,
                     "presentationml.notesMaster",
                     part_template("notes_master"));
    package_.add_xml(slide_theme, "theme", part_template("theme"));
    package_.add_xml(notes_theme, "theme", part_template("theme"));
    package_.relate(layout_part, "slideMaster", master_part);
    package_.relate(master_part, "theme", slide_theme);
    package_.relate(presentation_part, "theme", slide_theme);
    package_.relate(notes_master_part, "theme", notes_theme);
}

Expected<QByteArray, Phrase> DeckWriter::finish() {
    add_masters();
    const QString settings = "ppt/presProps.xml";
    package_.add_xml(settings, "presentationml.presProps", part_template("settings"));
    package_.relate(presentation_part, "presProps", settings);
    const QString master = package_.relate(presentation_part, "slideMaster", master_part);
    const QString notes_master =
        package_.relate(presentation_part, "notesMaster", notes_master_part);
    package_.add_xml(presentation_part,
                     "presentationml.presentation.main",
                     part_template("presentation").arg(master, notes_master, slide_ids_.join("")));
    package_.relate("", "officeDocument", presentation_part);
    package_.set_title(talk_.title());
    return package_.finish();
}

}  // namespace

Expected<QByteArray, Phrase> make_deck(const Talk& talk, int picture_width, const Meter& meter) {
    DeckWriter deck(talk, picture_width);
    if (talk.runs.size() > 1) deck.add_contents();
    std::size_t done = 0;
    for (const Storyboard& run : talk.runs) {
        deck.add_cover(run);
        for (std::size_t i = 0; i < run.slides.size(); ++i) {
            TRY(meter.reach(done++, talk.slide_count()));
            deck.add_slide(run, i);
        }
    }
    const std::vector<const Term*> taught = taught_terms(talk);
    const std::size_t count = (taught.size() + summary_terms_max - 1) / summary_terms_max;
    for (std::size_t i = 0; i < count; ++i)
        deck.add_summary(std::span(taught)
                             .first(taught.size() * (i + 1) / count)
                             .subspan(taught.size() * i / count));
    return deck.finish();
}

}  // namespace glasslog::gui::talk
