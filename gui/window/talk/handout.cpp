#include "gui/window/talk/handout.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/surface.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/talk/slide_layout.hpp"

#include <QBuffer>
#include <QPainter>
#include <QPdfWriter>

#include <algorithm>
#include <span>

namespace glasslog::gui::talk {
namespace {

constexpr Size paper_size{840, 1188};
constexpr Box printed_area{48, 48, 744, 1076};
constexpr double task_indent = 34;
constexpr double writing_line_height = 30;
constexpr Letters printed_text{Color::text, 15};

// What stays together on one page. It grows downwards from the origin.
struct Passage {
    void add_text(const std::string& text, const Letters& letters, double x = 0) {
        height = scene.paragraph({x, height, printed_area.width - x, 0}, text, letters) + 6;
    }

    void add_numbered(std::size_t number, const std::string& text, const Letters& letters) {
        const Point center(12, height + letters.line_height() / 2);
        scene.ellipse(Box::around(center, {24, 24}), Look::solid(Color::accent_pale));
        draw_text(scene, center, std::to_string(number), type::section.in(Color::accent).centred());
        add_text(text, letters, task_indent);
    }

    void add_lines(int count, const std::string& label = {}, double x = task_indent) {
        draw_text(scene, {x, height + writing_line_height - 12}, label, type::note);
        for (int i = 0; i < count; ++i) {
            height += writing_line_height;
            scene.line({x, height}, {printed_area.width, height}, Look::stroke(Color::wire, 0.7));
        }
    }

    void add_picture(Scene stage) {
        const double scale = printed_area.width / stage.size().width;
        const double room = std::min(stage.size().height * scale, printed_area.height / 2);
        picture.emplace(Box{0, height, printed_area.width, room}, std::move(stage));
        height += room + 12;
    }

    Scene scene = Scene();
    std::optional<std::pair<Box, Scene>> picture;
    double height = 0;
};

class HandoutWriter {
public:
    explicit HandoutWriter(Translator tr) : tr_(tr) {}

    void add_run(const Storyboard& run);
    std::vector<PrintedPage> finish();

private:
    void begin_page();
    void turn_page_after_tasks();
    void place(Passage passage, double gap = 22);
    Passage illustration(const Storyboard& run, const Slide& slide) const;
    void add_observation(const Storyboard& run, const Slide& slide);
    void add_quiz(const Storyboard& run, const Slide& slide);
    void add_homework(const Storyboard& run);
    void add_task(Passage& passage, const Storyboard& run, const Task& task);

    Translator tr_;
    std::vector<PrintedPage> pages_;
    std::vector<Passage> answers_;
    std::size_t task_count_ = 0;  // in the present run
    double y_ = 0;
};

void HandoutWriter::begin_page() {
    Scene& page = pages_.emplace_back(PrintedPage{Scene(paper_size, Color::card)}).scene;
    const double y = printed_area.bottom() + 24;
    draw_text(page, {printed_area.x, y}, "Glasslog", type::note);
    draw_text(page,
              {printed_area.right(), y},
              std::to_string(pages_.size()),
              type::note.right_aligned());
    y_ = printed_area.y;
}

void HandoutWriter::place(Passage passage, double gap) {
    if (y_ + passage.height > printed_area.bottom()) begin_page();
    const Point at(printed_area.x, y_);
    pages_.back().scene.add(std::move(passage.scene), at);
    if (auto& picture = passage.picture)
        pages_.back().pictures.emplace_back(picture->first.translated(at),
                                            std::move(picture->second));
    y_ += passage.height + gap;
}

Passage HandoutWriter::illustration(const Storyboard& run, const Slide& slide) const {
    Passage passage;
    passage.add_picture(StageCamera(run, tr_).still(slide));
    passage.add_text(slide.sentence, printed_text);
    passage.height += 6;
    return passage;
}

void HandoutWriter::add_task(Passage& passage, const Storyboard& run, const Task& task) {
    passage.add_numbered(++task_count_, task.text, type::action);
    Passage& answer = answers_.emplace_back();
    if (task_count_ == 1) {
        answer.height = 10;
        answer.add_text(run.title, type::name);
        answer.height += 6;
    }
    answer.add_numbered(task_count_, task.answer, printed_text);
}

void HandoutWriter::add_observation(const Storyboard& run, const Slide& slide) {
    Passage passage = illustration(run, slide);
    passage.add_lines(2, "", 0);
    place(std::move(passage));
}

// A picture can give the answers to earlier questions away, so it is on another page.
void HandoutWriter::turn_page_after_tasks() {
    if (task_count_ > 0) begin_page();
}

void HandoutWriter::add_quiz(const Storyboard& run, const Slide& slide) {
    turn_page_after_tasks();
    const Quiz& quiz = *slide.quiz;
    const auto reveal = std::ranges::find_if(run.slides, [&](const Slide& other) {
        return other.quiz && other.quiz->is_revealed && other.quiz->text == quiz.text;
    });
    const std::string reason = reveal == run.slides.end() ? "" : ". " + reveal->sentence;
    Passage passage = illustration(run, slide);
    add_task(passage, run, {quiz.text, quiz.answer() + reason});
    for (std::size_t i = 0; i < quiz.choices.size(); ++i) {
        passage.scene.rectangle({task_indent, passage.height + 3, 14, 14},
                                Look::framed(Color::edge_strong, 1.2, Color::card, 3));
        passage.add_text(choice_letter(i) + ": " + quiz.choices[i], printed_text, task_indent + 24);
        passage.height -= 4;
    }
    passage.add_lines(4, tr_("Why?"));
    passage.height += 16;
    passage.add_lines(4, tr_("What happened"));
    place(std::move(passage));
}

void HandoutWriter::add_homework(const Storyboard& run) {
    turn_page_after_tasks();
    Passage passage;
    passage.add_text(tr_("After the lesson"), type::title);
    passage.add_picture(StageCamera(run, tr_).still(run.slides.back()));
    place(std::move(passage), 10);
    for (const Task& task : run.homework) {
        Passage asked;
        add_task(asked, run, task);
        asked.add_lines(5);
        place(std::move(asked), 28);
    }
}

// The questions and the homework of a lesson take the place of its story, which would answer them.
void HandoutWriter::add_run(const Storyboard& run) {
    const auto has_question = [](const Slide& slide) { return slide.quiz && slide.quiz->right; };
    const bool tells_story = run.homework.empty() && std::ranges::none_of(run.slides, has_question);
    begin_page();
    task_count_ = 0;
    Passage heading;
    if (!run.part.empty()) heading.add_text(run.part, type::section.in(Color::accent));
    heading.add_text(run.title, type::heading);
    if (tells_story && !run.about.empty()) heading.add_text(run.about, printed_text);
    heading.add_lines(1, tr_("Name and date:"), 0);
    place(std::move(heading));

    std::string asked;
    for (const Slide& slide : run.slides) {
        if (!slide.quiz && tells_story) add_observation(run, slide);
        if (!slide.quiz || slide.quiz->is_revealed || slide.quiz->text == asked) continue;
        asked = slide.quiz->text;
        add_quiz(run, slide);
    }
    if (!run.homework.empty()) add_homework(run);

    const auto own = std::ranges::find_if(run.slides, &Slide::is_from_workshop);
    if (tells_story || own == run.slides.end()) return;
    turn_page_after_tasks();
    for (const Slide& slide : std::span(own, run.slides.end()))
        add_observation(run, slide);
}

std::vector<PrintedPage> HandoutWriter::finish() {
    if (answers_.empty()) return std::move(pages_);
    begin_page();
    Passage heading;
    heading.add_text(tr_("Answers"), type::heading);
    place(std::move(heading), 0);
    for (Passage& answer : answers_)
        place(std::move(answer), 6);
    return std::move(pages_);
}

}  // namespace

std::vector<PrintedPage> lay_out_handout(const Talk& talk) {
    HandoutWriter writer(talk.tr);
    for (const Storyboard& run : talk.runs)
        writer.add_run(run);
    return writer.finish();
}

Expected<QByteArray, Phrase> make_handout(const Talk& talk, const Meter& meter) {
    const Theme theme = talk.theme == Theme::dark ? Theme::light : talk.theme;
    const std::vector<PrintedPage> pages = lay_out_handout(talk);
    QBuffer file;
    file.open(QIODevice::WriteOnly);
    QPdfWriter pdf(&file);
    pdf.setTitle(shown(talk.title()));
    pdf.setPageSize(QPageSize(QPageSize::A4));
    pdf.setPageMargins({});
    const QTransform to_paper =
        fitting(paper_size, {0, 0, double(pdf.width()), double(pdf.height())});
    QPainter painter(&pdf);
    for (std::size_t i = 0; i < pages.size(); ++i) {
        TRY(meter.reach(i, pages.size()));
        if (i > 0) pdf.newPage();
        painter.setTransform(to_paper);
        paint(painter, pages[i].scene, theme);
        for (const auto& [box, stage] : pages[i].pictures) {
            painter.setTransform(fitting(stage.size(), box) * to_paper);
            paint(painter, stage, theme);
        }
    }
    painter.end();
    return file.data();
}

}  // namespace glasslog::gui::talk
