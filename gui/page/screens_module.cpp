// The part of the WebAssembly module that hosts gui::App; gui/page/web/screens calls it. The App
// has an instance of its own, which the script replaces if the workshop's simulation fails.

#include "gui/app/app.hpp"
#include "gui/page/input.hpp"
#include "gui/page/mirror.hpp"
#include "gui/page/script.hpp"
#include "gui/workshop/workshop.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>

// The functions of gui/page/web/screens/platform.js, which are described in gui::Platform. A text
// that they return ends with a zero, and is in memory from malloc().
extern "C" {
[[clang::import_module("page"), clang::import_name("load")]]
char* script_load(const char* key, std::size_t size);
[[clang::import_module("page"), clang::import_name("store")]]
bool script_store(const char* key, std::size_t key_size, const char* value, std::size_t size);
[[clang::import_module("page"), clang::import_name("keys")]]
char* script_keys();  // one in each line
[[clang::import_module("page"), clang::import_name("load_for_tab")]]
char* script_load_for_tab();
[[clang::import_module("page"), clang::import_name("store_for_tab")]]
void script_store_for_tab(const char* value, std::size_t size);
[[clang::import_module("page"), clang::import_name("course")]]
char* script_course();
[[clang::import_module("page"), clang::import_name("lesson_text")]]
char* script_lesson_text(const char* name, std::size_t size);
[[clang::import_module("page"), clang::import_name("debug_lesson")]]
void script_debug_lesson(const char* name, std::size_t size);
[[clang::import_module("page"), clang::import_name("debug_scenario")]]
void script_debug_scenario(const char* text, std::size_t size, double time_ns);
[[clang::import_module("page"), clang::import_name("open_scenario")]]
void script_open_scenario();
[[clang::import_module("page"), clang::import_name("save_scenario")]]
void script_save_scenario(const char* name,
                          std::size_t name_size,
                          const char* text,
                          std::size_t size);
[[clang::import_module("page"), clang::import_name("share_scenario")]]
void script_share_scenario(const char* text, std::size_t size);
[[clang::import_module("page"), clang::import_name("copy_text")]]
void script_copy_text(const char* text, std::size_t size);
[[clang::import_module("page"), clang::import_name("export_picture")]]
void script_export_picture();  // the Drawing of the last reply
[[clang::import_module("page"), clang::import_name("set_full_screen")]]
void script_set_full_screen(bool is_full);
}

namespace glasslog::page {
namespace {

std::string take_from_script(char* text) {
    const std::unique_ptr<char, decltype(&std::free)> owned(text, &std::free);
    return owned.get();
}

// Each document has a key of the browser's storage. A browser has no lock for it, but only a
// gesture writes, and the user makes those in one tab at a time.
class BrowserDocuments final : public gui::DocumentStore {
public:
    std::vector<std::string> names() override {
        std::vector<std::string> all;
        for (const std::string& key : gui::split(take_from_script(script_keys()), '\n')) {
            if (key.starts_with(prefix)) all.push_back(key.substr(prefix.size()));
        }
        return all;
    }

    std::string read(const std::string& name) override {
        const std::string key = std::string(prefix) + name;
        return take_from_script(script_load(key.data(), key.size()));
    }

    Expected<bool, Phrase> replace(const gui::StoredDocument& known,
                                   const std::string& text) override {
        if (read(known.name) != known.text) return false;
        const std::string key = std::string(prefix) + known.name;
        if (script_store(key.data(), key.size(), text.data(), text.size())) return true;
        return Unexpected{phrase("this browser refuses to store it")};
    }

    void remember(const gui::StoredDocument& document) override {
        const std::string both = document.name + '\n' + document.text;
        script_store_for_tab(both.data(), both.size());
    }

    gui::StoredDocument recall() override {
        const std::string both = take_from_script(script_load_for_tab());
        const std::size_t end = both.find('\n');
        if (end == both.npos) return {};
        return {both.substr(0, end), both.substr(end + 1)};
    }

private:
    static constexpr std::string_view prefix = "document/";
};

class BrowserPlatform final : public gui::Platform {
public:
    std::string load(const std::string& key) override {
        return take_from_script(script_load(key.data(), key.size()));
    }

    bool store(const std::string& key, const std::string& value) override {
        return script_store(key.data(), key.size(), value.data(), value.size());
    }

    gui::DocumentStore& documents() override { return documents_; }

    const std::vector<gui::CourseEntry>& course() override { return course_; }

    Expected<std::string, Phrase> lesson_text(const std::string& name) override {
        std::string text = take_from_script(script_lesson_text(name.data(), name.size()));
        if (text.empty()) return Unexpected{phrase("This page does not have the lesson %1.", name)};
        return text;
    }

    void debug_lesson(const std::string& name) override {
        script_debug_lesson(name.data(), name.size());
    }

    void debug_scenario(const std::string& scenario, Instant time) override {
        script_debug_scenario(scenario.data(), scenario.size(), double(time.nanoseconds()));
    }

    void open_scenario() override { script_open_scenario(); }

    void save_scenario(const std::string& scenario, const std::string& name) override {
        script_save_scenario(name.data(), name.size(), scenario.data(), scenario.size());
    }

    void share_scenario(const std::string& scenario) override {
        script_share_scenario(scenario.data(), scenario.size());
    }

    void copy_text(const std::string& text) override { script_copy_text(text.data(), text.size()); }

    void export_picture(const gui::Scene& scene, gui::Theme theme) override {
        const Drawing drawing = drawing_of(scene, theme);
        reply(drawing);
        script_export_picture();
    }

    void set_full_screen(bool is_full) override { script_set_full_screen(is_full); }

    // A browser can neither start processes nor open a TCP connection.
    void debug_cluster(const std::string& /*address*/) override {}

    std::unique_ptr<gui::RealCluster> start_cluster() override { return nullptr; }

    bool can_start_cluster() const override { return false; }

private:
    BrowserDocuments documents_;
    std::vector<gui::CourseEntry> course_ = course_in(take_from_script(script_course()));
};

gui::Appearance system_appearance(std::string_view language, bool is_dark, bool is_motion_reduced) {
    return {gui::parse_language(language).value_or(gui::Language::english),
            is_dark ? gui::Theme::dark : gui::Theme::light,
            is_motion_reduced};
}

}  // namespace

// What the instance of the App keeps between calls. The script names a panel by its index.
struct Screens {
    // What the browser has of one panel.
    struct Hosted {
        Picture picture;
        ControlMirror controls;
    };

    explicit Screens(const gui::Appearance& usual)
        : app(platform, stored_appearance(platform, usual)) {}

    const gui::Panel& panel(std::size_t index) const { return app.frame().panels.at(index); }

    BrowserPlatform platform;
    gui::App app;
    std::map<std::string, Hosted> hosted;  // by the id of the panel
    gui::Point grabbed;
};

extern "C" {

// --- appearance. The arguments are the preferences of the system, with a language such as "pt".

// The screens live as long as the instance.
[[clang::export_name("screens_create")]]

Screens* create_screens(const char* text, std::size_t size, bool is_dark, bool is_calm) {
    return std::make_unique<Screens>(system_appearance({text, size}, is_dark, is_calm)).release();
}

[[clang::export_name("screens_follow_system")]]

void follow_system(const char* text, std::size_t size, Screens* self, bool is_dark, bool is_calm) {
    self->app.follow_system(system_appearance({text, size}, is_dark, is_calm));
}

[[clang::export_name("screens_set_language")]]

void set_language(const char* text, std::size_t size, Screens* self) {
    gui::Appearance appearance = self->app.appearance();
    appearance.language = gui::parse_language({text, size}).value_or(appearance.language);
    self->app.set_appearance(appearance);
}

// The reply has what the rest of the page must follow: {language, is_dark, colors}.
[[clang::export_name("screens_appearance")]]
void reply_appearance(Screens* self) {
    reply(appearance_json(self->app.appearance()));
}

// --- screens; see gui::App

[[clang::export_name("screens_open_start")]]
void open_start(Screens* self) {
    self->app.open_start();
}

[[clang::export_name("screens_open_workshop")]]
void open_workshop(Screens* self) {
    self->app.open_workshop();
}

[[clang::export_name("screens_open_new_workshop")]]
void open_new_workshop(Screens* self) {
    self->app.open_workshop(gui::first_workshop_scenario());
}

[[clang::export_name("screens_open_cluster")]]
void open_cluster(Screens* self) {
    self->app.open_cluster(nullptr);
}

[[clang::export_name("screens_open_scenario")]]

void open_on_stage(const char* text, std::size_t size, Screens* self) {
    self->app.open_scenario({text, size});
}

[[clang::export_name("screens_open_link")]]

void open_link(const char* text, std::size_t size, Screens* self) {
    self->app.open_scenario({text, size}, gui::Keeping::when_changed);
}

[[clang::export_name("screens_open_lesson")]]

void open_lesson(const char* text, std::size_t size, Screens* self) {
    self->app.open_lesson({text, size});
}

[[clang::export_name("screens_mark_finished")]]

void mark_finished(const char* text, std::size_t size, Screens* self) {
    self->app.mark_finished({text, size});
}

// The script has translated the sentence.
[[clang::export_name("screens_notify")]]
void notify(const char* text, std::size_t size, Screens* self) {
    self->app.notify({"%1", {{text, size}}});
}

// --- frames

[[clang::export_name("screens_resize")]]
void resize(Screens* self, double width, double height) {
    self->app.resize({width, height});
}

// Returns the milliseconds until the next call is needed, or -1 if nothing will move.
[[clang::export_name("screens_advance")]]
double advance(Screens* self, double elapsed_ms) {
    const Duration wait = self->app.advance(Duration::microseconds(std::int64_t(elapsed_ms * 1e3)));
    return wait == Duration::max() ? -1 : double(wait.nanoseconds()) / 1e6;
}

// If it returns true, the reply is the new frame.
[[clang::export_name("screens_update")]]
bool update(Screens* self) {
    if (!self->app.update()) return false;
    const gui::Frame& frame = self->app.frame();
    std::erase_if(self->hosted, [&](const auto& hosted) {
        return std::ranges::count(frame.panels, hosted.first, &gui::Panel::id) == 0;
    });
    reply(frame_json(frame));
    return true;
}

// The canvas covers a part of the scene. If that has changed, it replies and returns true.
[[clang::export_name("screens_draw")]]

bool draw_panel(Screens* self, std::size_t index, double top, double height, Canvas canvas) {
    const gui::Panel& panel = self->panel(index);
    const gui::Box part = gui::Box{0, top, panel.place.width, height}.grown(2);
    const Drawing* const drawing =
        self->hosted[panel.id].picture.show(panel.scene, self->app.frame().theme, part, canvas);
    if (drawing != nullptr) reply(*drawing);
    return drawing != nullptr;
}

// The reply is that of ControlMirror::changes().
[[clang::export_name("screens_controls")]]
void reply_controls(Screens* self, std::size_t index) {
    const gui::Panel& panel = self->panel(index);
    reply(self->hosted[panel.id].controls.changes(panel.controls, self->app.frame().theme));
}

// --- input. The text is the id of a control, unless a comment says otherwise.

// The reply is an id, or empty.
[[clang::export_name("screens_aimed_at")]]

void reply_aimed_at(Screens* self, std::size_t index, double x, double y, double radius) {
    const gui::Control* const control = aimed_at(self->panel(index).controls, {x, y}, radius);
    reply(control == nullptr ? std::string() : control->id);
}

[[clang::export_name("screens_hover")]]
void hover(const char* text, std::size_t size, Screens* self) {
    self->app.hover({text, size});
}

[[clang::export_name("screens_focus")]]

void focus(const char* text, std::size_t size, Screens* self, bool is_by_keyboard) {
    self->app.focus({text, size},
                    is_by_keyboard ? gui::Pointing::keyboard : gui::Pointing::pointer);
}

[[clang::export_name("screens_press")]]
void press(const char* text, std::size_t size, Screens* self) {
    self->app.press({text, size});
}

// Takes the place where the pointer went down, for the drags that follow.
[[clang::export_name("screens_grab")]]
void grab(Screens* self, double x, double y) {
    self->grabbed = {x, y};
}

[[clang::export_name("screens_drag")]]

void drag(const char* text, std::size_t size, Screens* self, double x, double y) {
    self->app.drag({text, size}, {self->grabbed, {x, y}});
}

[[clang::export_name("screens_drop")]]

void drop(const char* text, std::size_t size, Screens* self, double x, double y) {
    self->app.drag({text, size}, {self->grabbed, {x, y}, true});
}

// The first line of the text is the id, and the rest is the new value.
[[clang::export_name("screens_edit")]]
void edit(const char* text, std::size_t size, Screens* self) {
    const std::string both(text, size);
    const std::size_t end = both.find('\n');
    self->app.edit(both.substr(0, end), both.substr(end + 1));
}

// The text is the name of a key. Returns false if it has no meaning.
[[clang::export_name("screens_key")]]
bool key(const char* text, std::size_t size, Screens* self) {
    const auto named = key_named({text, size});
    return named && self->app.key(*named);
}
}

}  // namespace glasslog::page
