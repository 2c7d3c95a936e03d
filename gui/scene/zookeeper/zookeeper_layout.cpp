#include "gui/scene/zookeeper/zookeeper_layout.hpp"

#include "core/trace/kinds/node.hpp"
#include "core/trace/kinds/quorum.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/model/zookeeper/tree_rows.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"
#include "gui/scene/map/marks.hpp"

#include <algorithm>
#include <tuple>

namespace glasslog::gui {
namespace {

using trace::SessionPicture;

constexpr double zookeeper_margin = 12;
constexpr double zookeeper_heading_height = 24;
constexpr double columns_height = 15;  // the names of the tree's columns
constexpr double zookeeper_row_height_min = 18;
constexpr double zookeeper_row_height_max = 22;
constexpr double znode_indent = 14;
constexpr std::size_t session_rows_max = 8;
constexpr std::size_t tree_rows_min = 7;  // the controller and three brokers
constexpr std::size_t tree_rows_usual = 11;
constexpr std::size_t story_rows_max = 7;
constexpr Duration change_shown = Duration::seconds(1);

// One line of what has happened.
struct StoryLine {
    Instant time;
    trace::EventId event;
    std::string text;
    Color color = Color::ink;
};

// The places of the tree's columns in the first row.
struct TreeColumns {
    Box name;
    Box data;
    Box version;
    Box owner;
    Box watchers;
};

// The newest session of each client, and those of unknown clients until shortly after their end.
// Clients with a role come first if not all fit.
std::vector<std::int64_t> sessions_to_show(const trace::Snapshot& now, Instant time) {
    const trace::ZookeeperPicture& picture = *now.zookeeper;
    std::vector<std::int64_t> ids;
    for (const auto& [node, id] : *picture.session_of) {
        if (picture.session(id) != nullptr && !is_hidden(now, node)) ids.push_back(id);
    }
    const auto is_holder = [&](std::int64_t id) {
        const auto role = role_of(now, picture.session(id)->client, {});
        return role && role->standing != Standing::waiting;
    };
    if (ids.size() > session_rows_max) std::ranges::stable_partition(ids, is_holder);
    for (const auto& [id, session] : *picture.sessions) {
        const bool is_past = session.has_ended() && time >= session.since + ending_shown;
        const bool has_row = session.client != no_node &&
                             (session.has_ended() || picture.session_of->at(session.client) == id ||
                              is_hidden(now, session.client));
        if (!is_past && !has_row) ids.push_back(id);
    }
    return ids;
}

std::size_t session_row_count(const View& view) {
    const std::size_t count = std::max(view.all.zookeeper->session_of->size(),
                                       sessions_to_show(view.now, view.time).size());
    return std::clamp<std::size_t>(count, 1, session_rows_max);
}

StoryLine story_line(const trace::Event& event, const View& view) {
    StoryLine line{event.time, event.id, sentence(event, view.now, view.tr)};
    const trace::AnyKind kind = trace::decode(event);
    const auto* const claim = kind.as<trace::kinds::RoleClaimed>();
    if (claim != nullptr && claim->state == trace::ClaimState::won) line.color = Color::quorum;
    const bool is_election = kind.is<trace::kinds::QuorumRoleChanged>();
    const bool is_change = kind.is<trace::kinds::ZnodeChanged>();
    if (claim == nullptr && !is_election && !is_change && !kind.is<trace::kinds::NodeResumed>())
        line.color = Color::trouble;
    if (is_election) line.text = view.tr("becomes the leader of ZooKeeper");
    if (kind.is<trace::kinds::ZnodeWriteRejected>()) {
        line.text = "ZooKeeper " + line.text;
    } else if (!is_change && !kind.is<trace::kinds::SessionChanged>()) {
        line.text = view.now.node_name(event.node) + " " + line.text;
    }
    return line;
}

class ZookeeperLayout {
public:
    explicit ZookeeperLayout(const View& view)
        : view_(view), picture_(*view.now.zookeeper), scene_(view.size) {}

    Scene build();

private:
    Box next_row() {
        y_ += row_height_;
        return {zookeeper_margin,
                y_ - row_height_,
                view_.size.width - 2 * zookeeper_margin,
                row_height_};
    }

    // Shortens the text to the box. Returns the rest of the box.
    Box write(Box box, const std::string& text, const Letters& letters);

    void draw_heading(const std::string& title, const std::string& note);
    void draw_row(Box row, const std::string& id, Color color = Color::paper);
    void draw_name(Box box, std::int64_t session);
    void draw_sessions(std::size_t row_count);
    void draw_session(std::int64_t id, Box row);
    void draw_time_left(const SessionPicture& session, Box box);
    void draw_client_state(std::int64_t id, Box box);
    void draw_tree(std::size_t row_count);
    TreeColumns tree_columns(const std::vector<TreeRow>& rows) const;
    void draw_znode(const TreeRow& row, const TreeColumns& columns);
    void draw_watchers(const std::string& path, Box box);
    void draw_story(std::size_t row_count);

    const View& view_;
    const trace::ZookeeperPicture& picture_;
    Scene scene_;
    double y_ = 0;
    double row_height_ = zookeeper_row_height_min;
    double name_width_ = 34;  // fits the widest name of a session
    std::vector<std::string> highlights_ = view_.highlights;
};

// The parts keep their places while the run plays.
Scene ZookeeperLayout::build() {
    const double room = view_.size.height - 3 * zookeeper_heading_height - columns_height - 4;
    const std::size_t wanted = session_row_count(view_) + tree_rows_usual + story_rows_max;
    row_height_ = std::clamp(std::floor(room / double(wanted)),
                             zookeeper_row_height_min,
                             zookeeper_row_height_max);
    const auto rows = std::size_t(std::max(room / row_height_, 3.0));
    const std::size_t sessions = std::min(session_row_count(view_), rows / 3);
    const std::size_t rest = rows - sessions;
    const std::size_t spare = rest - std::min(rest, tree_rows_min);
    const std::size_t story =
        std::clamp<std::size_t>(std::min(rest * 3 / 8, spare), 1, story_rows_max);
    draw_sessions(sessions);
    draw_tree(rest - story);
    draw_story(story);
    scene_.highlight(highlights_);
    return std::move(scene_);
}

Box ZookeeperLayout::write(Box box, const std::string& text, const Letters& letters) {
    if (text.empty() || box.width < 24) return box;
    const Letters fitted = letters.fitted(text, box.width);
    const std::string shown = fitted.elide(text, box.width);
    scene_.text(box, shown, fitted);
    return box.adjusted(fitted.width(shown) + 8, 0, 0, 0);
}

void ZookeeperLayout::draw_heading(const std::string& title, const std::string& note) {
    const Box line(zookeeper_margin,
                   y_ + 5,
                   view_.size.width - 2 * zookeeper_margin,
                   zookeeper_heading_height - 7);
    if (y_ > 0)
        scene_.line({zookeeper_margin, y_ + 3}, {line.right(), y_ + 3}, Look::stroke(Color::grid));
    const Box rest = write(line, title, Letters::strong(Color::ink));
    const Letters letters = Letters::small(Color::secondary);
    if (letters.width(note) <= rest.width) write(rest, note, letters);
    y_ += zookeeper_heading_height;
}

// The background of a row, which makes all of it clickable.
void ZookeeperLayout::draw_row(Box row, const std::string& id, Color color) {
    scene_.rectangle(row.adjusted(-2, 1, 2, -1),
                     Look::solid(view_.selected == id ? Color::halo : color, 4),
                     id);
}

// One label stands for a session both in its row and as the owner of znodes.
void ZookeeperLayout::draw_name(Box box, std::int64_t id) {
    const SessionPicture* const session = picture_.session(id);
    const bool has_ended = session != nullptr && session->has_ended();
    const bool is_named = session != nullptr && session->client != no_node;
    const int shade = int(is_named ? session->client.value() & 3 : id & 3);
    Look look = Look::framed(Color::outline, 1, Color(int(Color::epoch_0) + shade), 7);
    if (has_ended) look = {Color::trouble, 1, Dash::dashed, Fill::solid, Color::paper, 7};
    box = Box::around(box.center(), {box.width, 16});
    scene_.rectangle(box, look);
    write(box, session_name(view_.now, id), Letters::small(Color::ink, true).centred());
}

void ZookeeperLayout::draw_sessions(std::size_t row_count) {
    draw_heading(view_.tr("Sessions"),
                 view_.tr("each ping refills the bar; at 0 the session expires"));
    const double end = y_ + row_height_ * double(row_count);
    std::vector<std::int64_t> ids = sessions_to_show(view_.now, view_.time);
    const std::size_t count = ids.size();
    if (count > row_count) ids.resize(row_count - 1);
    for (const std::int64_t id : ids) {
        const double width = Letters::small(Color::ink, true).width(session_name(view_.now, id));
        name_width_ = std::clamp(width + 8, name_width_, 90.0);
    }
    for (const std::int64_t id : ids)
        draw_session(id, next_row());
    const Letters letters = Letters::small(Color::secondary);
    if (count == 0) write(next_row(), view_.tr("No sessions yet."), letters);
    if (count > ids.size()) write(next_row(), view_.tr("+%1 more", count - ids.size()), letters);
    y_ = end;
}

void ZookeeperLayout::draw_session(std::int64_t id, Box row) {
    const SessionPicture& session = *picture_.session(id);
    if (std::ranges::count(view_.highlights, node_id(session.client)) > 0)
        highlights_.push_back(session_id(id));
    const bool is_selected = view_.selected == node_id(session.client);
    draw_row(row, session_id(id), is_selected ? Color::halo : Color::paper);
    draw_name({row.x, row.y, name_width_, row.height}, id);
    const Box time(row.x + name_width_ + 8, row.y, std::min(170.0, row.width * 0.3), row.height);
    draw_time_left(session, time);
    draw_client_state(id, {time.right() + 8, row.y, row.right() - time.right() - 8, row.height});
}

// The bar is red when two pings in a row are missing.
void ZookeeperLayout::draw_time_left(const SessionPicture& session, Box box) {
    const std::optional<Duration> left = time_left(session, view_.time);
    if (!left) {
        write(box,
              session_state_text(session, view_.tr),
              session.change == trace::SessionChange::expired ? Letters::strong(Color::trouble)
                                                              : Letters::small(Color::secondary));
        return;
    }
    if (lacks_leader(view_.now)) {
        write(box, view_.tr("cannot expire now"), Letters::small(Color::secondary));
        return;
    }
    const double whole = double(std::max({session.timeout, *left, change_shown}).milliseconds());
    const double part = double(left->milliseconds()) / whole;
    const Color color = part < 0.34 ? Color::trouble : Color::cure;
    const Letters letters = Letters::small(Color::ink);
    const double text_width = letters.width(view_.tr("%1 left", "00.0 s"));
    const Box bar(box.x, box.center().y - 5, std::max(10.0, box.width - text_width - 4), 10);
    scene_.rectangle(bar, Look::framed(Color::outline, 1, Color::paper));
    scene_.rectangle({bar.x, bar.y, bar.width * part, bar.height}, Look::solid(color));
    write(box.adjusted(bar.width + 4, 0, 0, 0),
          view_.tr("%1 left", seconds_text(*left, view_.tr)),
          letters);
}

void ZookeeperLayout::draw_client_state(std::int64_t id, Box box) {
    const SessionPicture& session = *picture_.session(id);
    const auto node = view_.now.nodes->find(session.client);
    if (node == view_.now.nodes->end()) return;
    box = write(box, state_text(node->second->state, view_.tr), Letters::small(Color::trouble));
    if (picture_.session_of->at(session.client) != id) {
        write(box, view_.tr("an earlier session"), Letters::small(Color::secondary));
        return;
    }
    if (session.seen == trace::SeenState::connecting)
        box = write(box, view_.tr("disconnected"), Letters::small(Color::trouble));
    if (const auto role = role_of(view_.now, session.client, view_.tr)) {
        const Letters letters[] = {Letters::small(Color::secondary),
                                   Letters::strong(Color::quorum),
                                   Letters::strong(Color::trouble)};
        box = write(box, role->text, letters[int(role->standing)]);
    }
    const auto seen = picture_.seen->find(session.client);
    if (seen != picture_.seen->end() && !seen->second.values.empty()) {
        const std::string values = data_text(join(seen->second.values, ", "));
        box = write(box, view_.tr("has read %1", values), Letters::small(Color::ink, true));
    }
    const trace::NotificationPicture* const notification = notification_in_flight(view_.now, id);
    if (notification == nullptr || box.width < 20) return;
    add_mark(scene_, Family::watch, {box.x + 10, box.center().y}, false);
    write(box.adjusted(24, 0, 0, 0), notification->type, Letters::small(Color::ink));
}

TreeColumns ZookeeperLayout::tree_columns(const std::vector<TreeRow>& rows) const {
    const double width = view_.size.width - 2 * zookeeper_margin;
    const Letters small = Letters::small(Color::secondary);
    double names = width * 0.27;
    for (const TreeRow& row : rows)
        names = std::max(names, znode_indent * double(row.depth) + Letters().width(row.name) + 8);
    TreeColumns columns;
    double right = zookeeper_margin + width;
    const auto take = [&](double wanted) {
        right -= wanted + 6;
        return Box(right + 6, 0, wanted, row_height_);
    };
    columns.watchers = take(std::max(small.width(view_.tr("watched by")), width * 0.14));
    columns.owner = take(std::max(small.width(view_.tr("owner")), name_width_));
    columns.version = take(small.width(view_.tr("version")));
    columns.name = {zookeeper_margin, 0, std::min(names, width * 0.36), row_height_};
    columns.data = take(right - columns.name.right());
    return columns;
}

void ZookeeperLayout::draw_tree(std::size_t row_count) {
    TreeWish wish{.row_count = row_count, .time = view_.time, .is_brief = view_.is_lesson};
    if (kind_in(view_.selected) == "znode") wish.opened.emplace_back(name_in(view_.selected));
    for (const std::string& id : view_.highlights) {
        if (kind_in(id) == "znode") wish.opened.emplace_back(name_in(id));
    }
    const TreeRows tree = choose_rows(picture_, wish);
    draw_heading(view_.tr("Znodes"),
                 view_.tr("with an owner = ephemeral: it ends with that session"));
    const TreeColumns columns = tree_columns(tree.rows);
    const auto name_column = [&](Box column, const std::string& text) {
        write({column.x, y_ - 2, column.width, columns_height},
              text,
              Letters::small(Color::secondary));
    };
    const std::size_t hidden = tree.hidden_count;
    name_column(columns.name, hidden == 0 ? "/" : "/   " + view_.tr("+%1 more", hidden));
    name_column(columns.data, view_.tr("data"));
    name_column(columns.version, view_.tr("version"));
    name_column(columns.owner, view_.tr("owner"));
    name_column(columns.watchers, view_.tr("watched by"));
    y_ += columns_height;
    const double end = y_ + row_height_ * double(row_count);
    std::vector<double> parents;  // the lower edge of the last row of each depth
    for (const TreeRow& row : tree.rows) {
        draw_znode(row, columns);
        parents.resize(row.depth);
        const Point corner(zookeeper_margin + znode_indent * double(row.depth) - 8,
                           y_ - row_height_ / 2);
        if (row.depth > 0) {
            scene_.line({corner.x, parents.back()}, corner, Look::stroke(Color::outline));
            scene_.line(corner, corner + Point(6, 0), Look::stroke(Color::outline));
        }
        parents.push_back(y_ - 2);
    }
    y_ = end;
}

void ZookeeperLayout::draw_znode(const TreeRow& row, const TreeColumns& columns) {
    const Box line = next_row();
    const auto cell = [&](const Box& column) { return column.translated(0, line.y); };
    const trace::ZnodePicture* const znode = row.znode;
    const bool is_fresh =
        znode != nullptr && znode->changed && view_.time < *znode->changed + change_shown;
    draw_row(line, "znode:" + row.path, is_fresh ? Color::panel : Color::paper);
    const Box name = cell(columns.name).adjusted(znode_indent * double(row.depth), 0, -4, 0);
    const Letters letters{.color = znode == nullptr ? Color::trouble : Color::ink};
    const std::string text = data_text(row.name);
    const Box after = write(name, text, letters);
    draw_watchers(row.path, cell(columns.watchers));
    const std::int64_t owner = znode != nullptr ? znode->owner : row.deleted->owner;
    if (owner != 0) draw_name(cell(columns.owner), owner);
    if (znode == nullptr) {
        const double y = name.center().y;
        scene_.line({name.x, y}, {after.x - 8, y}, Look::stroke(Color::trouble));
        write(cell(columns.data), view_.tr("deleted"), Letters::small(Color::trouble, true));
        return;
    }
    Box data =
        write(cell(columns.data), data_summary(znode->data), Letters::small(Color::ink, is_fresh));
    const Letters faint = Letters::small(Color::secondary);
    const std::string hidden = row.hidden_count == 0 ? "" : view_.tr("+%1 more", row.hidden_count);
    for (const std::string& note : {hidden, purpose_of(row.path, view_.tr)}) {
        if (faint.width(note) <= data.width) data = write(data, note, faint);
    }
    if (znode->data.empty() && znode->version == 0) return;
    write(cell(columns.version),
          std::to_string(znode->version),
          Letters::small(Color::ink, is_fresh).centred());
}

void ZookeeperLayout::draw_watchers(const std::string& path, Box box) {
    const std::vector<std::int64_t> sessions = watchers_of(view_.now, path);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < std::min(sessions.size(), session_rows_max); ++i)
        names.push_back(session_name(view_.now, sessions[i]));
    std::ranges::sort(names);
    const Letters letters = Letters::small(Color::ink);
    const bool fits =
        names.size() == sessions.size() && letters.width(join(names, " ")) <= box.width;
    const bool is_listed = fits || sessions.size() == 1;
    write(
        box,
        is_listed ? join(names, " ") : view_.tr(plural("%1 client", "%1 clients", sessions.size())),
        letters);
}

void ZookeeperLayout::draw_story(std::size_t row_count) {
    const std::string ensemble = ensemble_text(view_.now, view_.tr);
    draw_heading(view_.tr("What happened"), ensemble.empty() ? "" : "ZooKeeper: " + ensemble);
    std::vector<StoryLine> lines;
    for (const trace::Event& event : *picture_.history)
        lines.push_back(story_line(event, view_));
    for (const trace::NotificationPicture& one : *picture_.notifications) {
        // Brokers are also notified of the znodes that they create, which explains nothing.
        if (view_.is_lesson && one.type == "NodeCreated") continue;
        lines.push_back({one.time, one.event, notification_text(one, view_.now, view_.tr)});
    }
    std::ranges::sort(lines, {}, [](const StoryLine& line) {
        return std::tuple(line.time, line.event);
    });
    lines.erase(lines.begin(), lines.end() - std::ptrdiff_t(std::min(lines.size(), row_count)));
    for (const StoryLine& line : lines) {
        const Box row = next_row();
        draw_row(row, event_id("event", line.event));
        const Box rest =
            write(row, short_time_text(line.time, view_.tr), Letters::small(Color::secondary));
        write(rest, line.text, {.color = line.color, .pixels = sizes::body - 1});
    }
}

}  // namespace

Scene layout_zookeeper(const View& view) {
    return ZookeeperLayout(view).build();
}

double zookeeper_height(const View& view) {
    const std::size_t rows = session_row_count(view) + tree_rows_usual + story_rows_max;
    return 3 * zookeeper_heading_height + columns_height + 4 +
           zookeeper_row_height_min * double(rows);
}

}  // namespace glasslog::gui
