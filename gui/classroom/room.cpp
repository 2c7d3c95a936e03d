#include "gui/classroom/room.hpp"

#include "core/base/text/parse.hpp"
#include "gui/model/objects.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace glasslog::gui {
namespace {

using Json = nlohmann::ordered_json;

// They are sent in this order, because a view refers to its run.
enum Topic { run_topic, view_topic, status_topic, farewell_topic, close_topic };

constexpr Duration view_interval = Duration::milliseconds(200);

// A browser closes a WebSocket whose text is not UTF-8, so invalid bytes are replaced.
std::shared_ptr<const std::string> text_of(const Json& json) {
    return std::make_shared<const std::string>(
        json.dump(-1, ' ', false, Json::error_handler_t::replace));
}

bool is_student_id(const std::string& id) {
    return id.size() >= 16 && id.size() <= 32 &&
           id.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789") == id.npos;
}

auto all_but_time(const TeacherView& view) {
    return std::tie(view.run,
                    view.speed,
                    view.selected,
                    view.question,
                    view.is_revealed,
                    view.ballot);
}

Json json_of_ballot(const ClassBallot& ballot) {
    const auto pair_of = [](const Bilingual& text) { return Json::array({text.en, text.pt}); };
    Json choices = Json::array();
    for (const Bilingual& choice : ballot.choices)
        choices.push_back(pair_of(choice));
    return {{"language", ballot.language.code},
            {"title", pair_of(ballot.title)},
            {"sentence", pair_of(ballot.sentence)},
            {"question", pair_of(ballot.question)},
            {"choices", choices},
            {"right", ballot.right ? Json(*ballot.right) : Json()}};
}

}  // namespace

void Room::show(const TeacherView& view, Instant now) {
    if (view.lesson != teacher_.lesson) revealed_.clear();
    teacher_ = view;
    if (!view.question.empty()) questions_.try_emplace(view.question, std::ssize(questions_) + 1);
    if (!view.question.empty() && view.is_revealed) revealed_.insert(view.question);
    if (revealed_.contains(view.question)) teacher_.is_revealed = true;
    const bool is_time_due = view.time != shown_.time && now - shown_at_ >= view_interval;
    const bool is_due = is_time_due || all_but_time(teacher_) != all_but_time(shown_);
    const bool is_frozen = mode_ == ClassMode::free && shown_.run;
    if (is_frozen || !is_due) return;
    shown_at_ = now;
    follow_teacher();
}

void Room::set_mode(ClassMode mode) {
    mode_ = mode;
    if (teacher_.run) follow_teacher();
}

void Room::follow_teacher() {
    const TeacherView before = std::exchange(shown_, teacher_);
    const bool is_new_lesson = shown_.lesson != before.lesson;
    const std::string text = scenario_text(shown_.run->origin);
    const bool is_new_run =
        !before.run || is_new_lesson || text != scenario_text(before.run->origin);
    if (is_new_run) run_ = text_of({{"type", "run"}, {"run", ++run_number_}, {"text", text}});
    write_view();
    for (auto& [id, student] : students_) {
        if (is_new_run) student.reply = "none";
        if (is_new_lesson) student = {.address = student.address};
    }
    for (auto& [connection, phone] : phones_)
        phone.is_reply_due |= is_new_run || shown_.question != before.question;
}

void Room::write_view() {
    Json view = {{"type", "view"},
                 {"run", run_number_},
                 {"time", shown_.time.nanoseconds()},
                 {"speed", mode_ == ClassMode::free ? 0 : shown_.speed},
                 {"mode", mode_ == ClassMode::free ? "free" : "follow"},
                 {"question", number_of(shown_)},
                 {"tally", shown_.is_revealed ? Json(tally_of(shown_)) : Json()},
                 {"selected", shown_.selected}};
    if (shown_.ballot) view["ballot"] = json_of_ballot(*shown_.ballot);
    view_ = text_of(view);
}

void Room::receive(const os::WebEvent& event) {
    if (!event.text) return void(phones_.erase(event.connection));
    const std::vector<std::string> lines = split(*event.text, '\n');
    const std::vector<std::string> words = split(lines.empty() ? "" : lines.front(), ' ');
    const auto is = [&](std::string_view verb, std::size_t word_count) {
        return words.size() == word_count && words.front() == verb;
    };
    const auto number = [&](std::size_t index) {
        return parse_number<std::int64_t>(words[index]).value_or(-1);
    };
    const auto phone = phones_.find(event.connection);
    if (phone == phones_.end()) {
        const bool is_hello = is("hello", 2) && is_student_id(words[1]);
        return is_hello ? greet(event, words[1]) : close(event.connection);
    }
    Student& student = *phone->second.student;
    phone->second.is_reply_due = true;
    if (is("status", 1)) return;
    if (is("vote", 3)) return vote(student, number(1), number(2));
    if (is("branch", 2)) return hand_in(student, number(1), {lines.begin() + 1, lines.end()});
    close(event.connection);
}

// A phone without storage gets a new id with each reload, so at a limit, a student who has left is
// removed. An address that is full can remove only its own.
bool Room::has_room_for(const std::string& address) {
    const auto is_neighbour = [&](const auto& entry) { return entry.second.address == address; };
    const bool is_address_full =
        std::size_t(std::ranges::count_if(students_, is_neighbour)) >= address_students_max;
    if (!is_address_full && students_.size() < students_max) return true;
    const std::set<const Student*> connected = connected_students();
    const auto gone = std::ranges::find_if(students_, [&](const auto& entry) {
        return (!is_address_full || is_neighbour(entry)) && !connected.contains(&entry.second);
    });
    if (gone == students_.end()) return false;
    students_.erase(gone);
    return true;
}

void Room::greet(const os::WebEvent& event, const std::string& id) {
    if (!students_.contains(id) && !has_room_for(event.address))
        return close(event.connection, "full");
    const auto student = students_.try_emplace(id, Student{.address = event.address}).first;
    phones_[event.connection] = {.student = &student->second};
}

void Room::vote(Student& student, std::int64_t question, std::int64_t choice) const {
    const bool is_open = question == number_of(teacher_) && !teacher_.is_revealed;
    if (is_open && choice >= 0 && std::size_t(choice) < teacher_.choice_count)
        student.votes[question] = std::size_t(choice);
}

void Room::hand_in(Student& student,
                   std::int64_t run,
                   const std::vector<std::string>& lines) const {
    auto read = shown_.run && run == run_number_ ? read_hand_in(*shown_.run, lines) : std::nullopt;
    student.reply = read ? "accepted" : "refused";
    if (read) student.hand_in = std::move(read);
}

void Room::close(os::WebConnection connection, const char* last_type) {
    if (last_type != nullptr)
        messages_.push_back({connection, farewell_topic, text_of({{"type", last_type}})});
    messages_.push_back({connection, close_topic, nullptr});
    phones_.erase(connection);
}

void Room::end() {
    while (!phones_.empty())
        close(phones_.begin()->first, "end");
}

std::vector<os::WebMessage> Room::take_messages() {
    for (auto& [connection, phone] : phones_) {
        if (phone.run != run_) messages_.push_back({connection, run_topic, phone.run = run_});
        if (phone.view != view_) messages_.push_back({connection, view_topic, phone.view = view_});
        if (std::exchange(phone.is_reply_due, false))
            messages_.push_back({connection, status_topic, status_of(*phone.student)});
    }
    return std::exchange(messages_, {});
}

Room::Text Room::status_of(const Student& student) const {
    const auto vote = student.votes.find(number_of(shown_));
    return text_of({{"type", "you"},
                    {"question", number_of(shown_)},
                    {"choice", vote == student.votes.end() ? -1 : int(vote->second)},
                    {"branch", student.reply}});
}

// Returns the number of the view's question, or 0 if it has no question.
std::int64_t Room::number_of(const TeacherView& view) const {
    return view.question.empty() ? 0 : questions_.at(view.question);
}

std::vector<int> Room::tally_of(const TeacherView& view) const {
    const std::int64_t question = number_of(view);
    std::vector<int> counts(view.choice_count);
    for (const auto& [id, student] : students_) {
        const auto vote = student.votes.find(question);
        // Two lessons can ask the same question with different choices.
        if (vote != student.votes.end() && vote->second < counts.size()) ++counts[vote->second];
    }
    return counts;
}

std::set<const Room::Student*> Room::connected_students() const {
    std::set<const Student*> connected;
    for (const auto& [connection, phone] : phones_)
        connected.insert(phone.student);
    return connected;
}

std::size_t Room::hand_in_count() const {
    return std::size_t(std::ranges::count_if(students_, [](const auto& entry) {
        return entry.second.hand_in.has_value();
    }));
}

std::vector<HandInGroup> Room::hand_ins() const {
    std::map<std::string, HandInGroup> by_text;
    for (const auto& [id, student] : students_) {
        if (!student.hand_in) continue;
        const std::string text = scenario_text(student.hand_in->origin);
        ++by_text.try_emplace(text, HandInGroup{*student.hand_in}).first->second.count;
    }
    std::vector<HandInGroup> groups;
    for (auto& [text, group] : by_text)
        groups.push_back(std::move(group));
    std::ranges::stable_sort(groups, std::greater(), &HandInGroup::count);
    return groups;
}

}  // namespace glasslog::gui
