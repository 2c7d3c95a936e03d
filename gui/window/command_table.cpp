#include "gui/model/faults.hpp"
#include "gui/model/inspection.hpp"
#include "gui/scene/space_time/space_time_layout.hpp"
#include "gui/window/class_dialogs.hpp"
#include "gui/window/commands.hpp"
#include "gui/window/dialogs.hpp"
#include "gui/window/main_window.hpp"

#include <map>

namespace glasslog::gui {
namespace {

using Section = std::vector<Command>;

constexpr double scale_step = 1.1;

// --- refusals

std::string needs_simulation(MainWindow& w) {
    if (w.session().run().is_simulation()) return {};
    return w.session().tr("only a simulation can be changed; open a scenario");
}

std::string needs_acting(MainWindow& w) {
    return w.session().act_refusal();
}

std::string needs_selection(MainWindow& w) {
    return w.session().selected.empty() ? w.session().tr("nothing is selected") : "";
}

std::string needs_question(MainWindow& w) {
    const LessonState state = w.session().lesson();
    return state.question == nullptr || state.is_revealed ? w.session().tr("no question is open")
                                                          : "";
}

std::string needs_branches(MainWindow& w) {
    return w.session().other() ? "" : w.session().tr("there is only one run; inject a fault");
}

std::string needs_class(MainWindow& w) {
    return w.classroom().is_open() ? "" : w.session().tr("the class has not been invited");
}

// --- menus

Command unlock_command() {
    return {"unlock",
            tr_later("Allow changes to this cluster"),
            "Ctrl+U",
            [](MainWindow& w) { w.cluster_lock().set_locked(!w.cluster_lock().is_locked()); },
            {},
            [](MainWindow& w) { return !w.cluster_lock().is_locked(); },
            [](MainWindow& w) { return !w.input().address.empty() && !w.cluster_lock().is_own(); }};
}

Menu file_menu() {
    return {
        tr_later("&File"),
        {{{"back",
           tr_later("Back"),
           "Alt+Left",
           [](MainWindow& w) { w.leave({Exit::To::origin}); }},
          {"lessons",
           tr_later("Course"),
           "Ctrl+L",
           [](MainWindow& w) { w.leave({Exit::To::course}); }},
          {"open", tr_later("Open…"), "Ctrl+O", ask_for_input},
          {"paste", tr_later("Open a copied link or text"), "Ctrl+V", open_pasted},
          {"seed",
           tr_later("Run with another seed…"),
           "Ctrl+G",
           ask_for_seed,
           [](MainWindow& w) {
               return w.input().is_scenario() ? "" : w.session().tr("no scenario is open");
           }},
          {"reload", tr_later("Reload"), "Ctrl+R", [](MainWindow& w) { w.open(w.input()); }},
          {"attach", tr_later("Attach to a cluster…"), "Ctrl+K", ask_for_address},
          unlock_command()},
         {{"save", tr_later("Save as a scenario…"), "Ctrl+S", ask_where_to_save, needs_simulation},
          {"export", tr_later("Export…"), "Ctrl+E", ask_what_to_export}},
         {{"quit", tr_later("Quit"), "Ctrl+Q", [](MainWindow& w) { w.window()->close(); }}}}};
}

// A command for each direction.
Section both_ways(const std::string& name,
                  std::pair<const char*, const char*> texts,
                  const std::string& modifier,
                  bool (*is_wanted)(const Session&, const trace::Event&)) {
    const auto step = [is_wanted](Direction direction) {
        return [=](MainWindow& w) {
            w.session().step(direction,
                             [&](const trace::Event& e) { return is_wanted(w.session(), e); });
        };
    };
    return {{"previous-" + name, texts.first, modifier + "Left", step(Direction::back)},
            {"next-" + name, texts.second, modifier + "Right", step(Direction::forward)}};
}

void change_speed(MainWindow& w, int by) {
    const int last = int(std::size(speeds)) - 1;
    w.session().set_speed(std::clamp(w.session().speed_index() + by, 0, last));
}

Menu time_menu() {
    return {
        tr_later("&Time"),
        {{{"play",
           tr_later("Play or pause"),
           "Space . F5",
           [](MainWindow& w) { w.session().play(!w.session().is_playing()); }},
          {"slower", tr_later("Slower"), "<", [](MainWindow& w) { change_speed(w, -1); }},
          {"faster", tr_later("Faster"), ">", [](MainWindow& w) { change_speed(w, 1); }}},
         both_ways("event",
                   {tr_later("Previous event"), tr_later("Next event")},
                   "",
                   [](const Session&, const trace::Event&) { return true; }),
         both_ways("change",
                   {tr_later("Previous change of the selection"),
                    tr_later("Next change of the selection")},
                   "Shift+",
                   [](const Session& s, const trace::Event& e) { return changes(e, s.selected); }),
         both_ways("message",
                   {tr_later("Previous delivery"), tr_later("Next delivery")},
                   "Ctrl+",
                   [](const Session&, const trace::Event& e) {
                       return e.kind.value() == trace::kinds::MessageDelivered::kind.number ||
                              e.kind.value() == trace::kinds::RequestReceived::kind.number;
                   }),
         {{"start",
           tr_later("Go to the start"),
           "Home",
           [](MainWindow& w) { w.session().seek({}); }},
          {"end",
           tr_later("Go to the end"),
           "End",
           [](MainWindow& w) { w.session().seek(w.session().run().story_end()); }},
          {"go", tr_later("Go to a time, event or offset…"), "G", ask_for_place},
          {"failure",
           tr_later("Go to the first violation"),
           "!",
           [](MainWindow& w) { w.session().go_to_failure(); }},
          {"mark",
           tr_later("Set the mark"),
           "M",
           [](MainWindow& w) { w.session().bookmark = w.session().time(); }},
          {"to-mark",
           tr_later("Go to the mark"),
           "'",
           [](MainWindow& w) { w.session().seek(*w.session().bookmark); },
           [](MainWindow& w) {
               return w.session().bookmark ? "" : w.session().tr("no mark is set");
           }}}}};
}

Menu lesson_menu() {
    constexpr const char* texts[] = {tr_later("Predict A"),
                                     tr_later("Predict B"),
                                     tr_later("Predict C"),
                                     tr_later("Predict D")};
    Section choices;
    for (std::size_t i = 0; i < std::size(texts); ++i) {
        const auto predict = [i](MainWindow& w) {
            w.session().press(
                fmt::format("{}:{}", w.session().offers().empty() ? "choice" : "offer", i));
        };
        choices.push_back(
            {fmt::format("predict-{}", i),
             texts[i],
             fmt::format("Shift+{}", char('A' + i)),
             predict,
             [](MainWindow& w) { return w.session().offers().empty() ? needs_question(w) : ""; }});
    }
    return {
        tr_later("&Lesson"),
        {{{"previous-stop",
           tr_later("Previous stop"),
           "PgUp",
           [](MainWindow& w) { w.session().go_back(); }},
          {"next-stop",
           tr_later("Next stop"),
           "PgDown",
           [](MainWindow& w) { w.session().go_on(); }},
          {"stops",
           tr_later("Pause at each stop"),
           "S",
           [](MainWindow& w) { w.session().has_stops = !w.session().has_stops; },
           {},
           [](MainWindow& w) { return w.session().has_stops; }}},
         choices,
         {{"votes", tr_later("Enter the votes of the class…"), "V", ask_for_votes, needs_question},
          {"reveal",
           tr_later("Run and reveal the answer"),
           "R",
           [](MainWindow& w) { w.session().reveal(); },
           needs_question}},
         {{"twin", tr_later("Play the twin that goes wrong"), "T", open_twin},
          {"next-lesson", tr_later("Next lesson"), "N", open_next_lesson}}}};
}

Menu class_menu() {
    const auto is_free = [](MainWindow& w) {
        return w.classroom().room().mode() == ClassMode::free;
    };
    const auto toggle_free = [is_free](MainWindow& w) {
        w.classroom().room().set_mode(is_free(w) ? ClassMode::follow : ClassMode::free);
    };
    const auto needs_hand_in = [](MainWindow& w) {
        const bool has_none = w.classroom().room().hand_in_count() == 0;
        return has_none ? w.session().tr("no student has handed in a branch") : "";
    };
    return {tr_later("&Class"),
            {{{"invite", tr_later("Invite the class…"), "Q", show_invitation}},
             {{"everybody", tr_later("Let everybody play"), "E", toggle_free, needs_class, is_free},
              {"hand-ins", tr_later("Branches of the class…"), "I", show_hand_ins, needs_hand_in}},
             {{"end-class",
               tr_later("End the class"),
               "Shift+Q",
               [](MainWindow& w) { w.classroom().close(); },
               needs_class}}}};
}

// Returns the order of `glasslog up` that does the same to a real node.
std::optional<NodeSwitches::Order> order_for(const Fault& fault) {
    using Order = NodeSwitches::Order;
    if (&fault.kind == &sim::kind_of(sim::Crash{})) return Order::kill;
    if (&fault.kind == &sim::kind_of(sim::Restart{})) return Order::restart;
    if (&fault.kind == &sim::kind_of(sim::Pause{})) return Order::pause;
    if (&fault.kind == &sim::kind_of(sim::FaultOperation::resume)) return Order::resume;
    return std::nullopt;
}

// A paused process reports nothing, so the picture cannot know whether it can be resumed.
std::string switch_refusal(const Fault& fault, MainWindow& w) {
    const Session& s = w.session();
    const auto node = node_in(s.selected);
    if (!order_for(fault)) return needs_simulation(w);
    if (!w.switches().is_found())
        return s.tr("glasslog up does not run this cluster on this computer");
    if (w.cluster_lock().is_locked()) return s.tr("this cluster is read-only; unlock it first");
    if (node.value_or(no_node) <= no_node) return s.tr("select a broker or a controller");
    if (w.switches().refusal(*node)) return s.tr("the previous fault has not been applied yet");
    const auto step = step_of(fault, s.run().all(), s.selected, s.tr);
    return step || order_for(fault) == NodeSwitches::Order::resume ? "" : step.error();
}

bool is_live(MainWindow& w) {
    return w.session().branch().is_live();
}

Command fault_command(const Fault& fault) {
    static const std::map<std::string_view, const char*> keys{{"crash", "K"},
                                                              {"power-loss", "Shift+K"},
                                                              {"restart", "U"},
                                                              {"cut", "Shift+X"}};
    const auto step = [&fault](MainWindow& w) {
        return step_of(fault, w.session().now(), w.session().selected, w.session().tr);
    };
    const auto run = [step, &fault](MainWindow& w) {
        if (is_live(w)) return w.switches().give(*order_for(fault), *node_in(w.session().selected));
        w.session().act({*step(w)});
    };
    const auto refusal = [step, &fault](MainWindow& w) {
        if (is_live(w)) return switch_refusal(fault, w);
        const std::string reason = w.session().act_refusal();
        const auto found = step(w);
        return !reason.empty() || found ? reason : found.error();
    };
    return {fault.name,
            fault.label,
            keys.contains(fault.name) ? keys.at(fault.name) : "",
            run,
            refusal,
            {},
            [&fault](MainWindow& w) { return !is_live(w) || order_for(fault); }};
}

Menu fault_menu() {
    Section of_nodes;
    Section of_links;
    for (const Fault& fault : faults())
        (fault.needs_link() ? of_links : of_nodes).push_back(fault_command(fault));
    const auto needs_setting = [](MainWindow& w) {
        const Session& s = w.session();
        const bool has_none = setting_steps(s.now(), s.selected).empty();
        return has_none ? s.tr("click a producer or a partition first") : s.act_refusal();
    };
    const auto needs_fault = [](MainWindow& w) {
        const Session& s = w.session();
        return s.heal_steps().empty() ? s.tr("none of your faults lasts") : s.act_refusal();
    };
    Section of_scenario{
        {"setting", tr_later("Change a setting…"), "Shift+S", ask_for_setting, needs_setting},
        {"step", tr_later("Type a step of a scenario…"), ":", ask_for_step, needs_acting},
        {"heal",
         tr_later("Heal my faults"),
         "H",
         [](MainWindow& w) { w.session().act(w.session().heal_steps()); },
         needs_fault}};
    for (Command& command : of_scenario)
        command.is_offered = std::not_fn(is_live);
    return {tr_later("F&aults"), {of_nodes, of_links, of_scenario}};
}

Menu branch_menu() {
    return {
        tr_later("&Branches"),
        {{{"fault-menu",
           tr_later("Inject a fault…"),
           "X",
           [](MainWindow& w) { w.show_fault_menu(); }},
          {"undo",
           tr_later("Undo"),
           "Ctrl+Z",
           [](MainWindow& w) { w.session().undo(); },
           [](MainWindow& w) {
               const bool has_parent = w.session().branch().origin().parent.has_value();
               return has_parent ? "" : w.session().tr("this is the original run");
           }},
          {"redo",
           tr_later("Redo"),
           "Ctrl+Shift+Z",
           [](MainWindow& w) { w.session().redo(); },
           needs_branches}},
         {{"fork", tr_later("New branch here…"), "F", ask_for_branch_name, needs_acting},
          {"previous-branch",
           tr_later("Previous branch"),
           "[",
           [](MainWindow& w) { w.session().switch_to(Direction::back); },
           needs_branches},
          {"next-branch",
           tr_later("Next branch"),
           "]",
           [](MainWindow& w) { w.session().switch_to(Direction::forward); },
           needs_branches}},
         {{"compare",
           tr_later("Compare side by side"),
           "C",
           [](MainWindow& w) { w.docks().toggle_alone("comparison"); },
           needs_branches,
           [](MainWindow& w) { return w.docks().alone() == "comparison"; }},
          {"compare-with", tr_later("Compare with a file…"), "Ctrl+Shift+O", ask_for_other_run}}}};
}

Command layout_command(const char* name, const char* text, const char* keys, Layout layout) {
    const auto is_it = [layout](MainWindow& w) { return w.docks().layout() == layout; };
    const auto run = [=](MainWindow& w) { w.set_layout(is_it(w) ? Layout::teach : layout); };
    return {name, text, keys, run, {}, is_it};
}

Command theme_command(const char* name, const char* text, const char* keys, Theme theme) {
    const auto is_it = [theme](MainWindow& w) { return w.theme() == theme; };
    const auto run = [=](MainWindow& w) { w.set_theme(is_it(w) ? Theme::light : theme); };
    return {name, text, keys, run, {}, is_it};
}

void toggle_language(MainWindow& w) {
    w.set_language(next_language(w.session().tr.language()));
}

Section diagram_commands() {
    const auto needs_diagram = [](MainWindow& w) {
        const bool is_shown = w.docks().is_shown("space-time");
        return is_shown ? "" : w.session().tr("the space-time diagram is not shown");
    };
    const auto button = [&](const char* id, const char* text, const char* keys) {
        return Command{id,
                       text,
                       keys,
                       [id](MainWindow& w) { w.session().press(id); },
                       needs_diagram};
    };
    const auto scroll = [&](const char* name, const char* text, const char* keys, double parts) {
        const auto run = [parts](MainWindow& w) { w.session().scroll_diagram(parts); };
        return Command{name, text, keys, run, needs_diagram};
    };
    return {button(diagram_button::zoom_in, tr_later("Diagram: zoom in"), "Z"),
            button(diagram_button::zoom_out, tr_later("Diagram: zoom out"), "Shift+Z"),
            scroll("diagram-up", tr_later("Diagram: earlier"), "Ctrl+Up", -0.25),
            scroll("diagram-down", tr_later("Diagram: later"), "Ctrl+Down", 0.25),
            button(diagram_button::causes, tr_later("Diagram: fit the causes"), "Y"),
            button(diagram_button::spread, tr_later("Diagram: even or stretched time"), "Shift+Y"),
            button(diagram_button::routine, tr_later("Diagram: hide or show routine"), "O")};
}

Menu view_menu() {
    return {
        tr_later("&View"),
        {{layout_command("teach", tr_later("Layout: Teach"), "F6", Layout::teach),
          layout_command("debug", tr_later("Layout: Debug"), "F7", Layout::debug),
          layout_command("print", tr_later("Layout: Print"), "F8", Layout::print),
          layout_command("present", tr_later("Layout: Present"), "F11", Layout::present)},
         {theme_command("light", tr_later("Light colours"), "", Theme::light),
          theme_command("dark", tr_later("Dark colours"), "D", Theme::dark),
          theme_command("projector", tr_later("Projector colours"), "P", Theme::projector)},
         {{"language", tr_later("Português"), "L", toggle_language},
          {"blank", tr_later("Blank the screen"), "B", [](MainWindow& w) { w.toggle_blank(); }}},
         {{"larger", tr_later("Larger"), "+ = Ctrl++", [](MainWindow& w) { w.zoom(scale_step); }},
          {"smaller",
           tr_later("Smaller"),
           "- Ctrl+-",
           [](MainWindow& w) { w.zoom(1 / scale_step); }},
          {"fit", tr_later("Fit to the window"), "0 Ctrl+0", [](MainWindow& w) { w.zoom(0); }}},
         diagram_commands(),
         {{"why",
           tr_later("Why?"),
           "W",
           [](MainWindow& w) {
               w.session().play(false);
               w.focus_pane("inspector");
           },
           needs_selection},
          {"filter",
           tr_later("Filter the events"),
           "/",
           [](MainWindow& w) { w.focus_pane("events"); }},
          {"deselect", tr_later("Select nothing"), "Esc", [](MainWindow& w) { w.deselect(); }}}}};
}

Menu pane_menu() {
    const auto alone = [](const std::string& name, const char* text, const char* key) {
        return Command{"only-" + name,
                       text,
                       key,
                       [name](MainWindow& w) { w.docks().toggle_alone(name); },
                       {},
                       [name](MainWindow& w) { return w.docks().alone() == name; }};
    };
    Section toggles;
    for (const PaneSpec& spec : pane_specs()) {
        const auto is_shown = [&spec](MainWindow& w) { return w.docks().is_shown(spec.name); };
        const auto run = [&spec, is_shown](MainWindow& w) {
            w.docks().choose(spec.name, !is_shown(w));
        };
        toggles.push_back(
            {std::string("pane-") + spec.name, spec.title, spec.key, run, {}, is_shown});
    }
    return {tr_later("&Panes"),
            {{alone("map", tr_later("Only the cluster"), "1"),
              alone("logs", tr_later("Only the logs"), "2"),
              alone("groups", tr_later("Only the groups"), "3"),
              alone("quorum", tr_later("Only the quorum"), "4"),
              alone("browser", tr_later("Browse topics and records"), "5"),
              alone("zookeeper", tr_later("Only ZooKeeper"), "6"),
              alone("space-time", tr_later("Only the space-time diagram"), "7")},
             toggles}};
}

}  // namespace

std::vector<Menu> command_menus() {
    return {file_menu(),
            time_menu(),
            lesson_menu(),
            class_menu(),
            fault_menu(),
            branch_menu(),
            view_menu(),
            pane_menu(),
            {tr_later("&Help"), {{{"keys", tr_later("Keys and mouse"), "? F1", show_keys}}}}};
}

}  // namespace glasslog::gui
