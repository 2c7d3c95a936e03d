#include "gui/scene/quorum_layout.hpp"

#include "core/base/internal_topics.hpp"
#include "gui/model/roles.hpp"
#include "gui/scene/map/marks.hpp"
#include "gui/scene/space_time/election_marks.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace glasslog::gui {
namespace {

using trace::BatchPicture;
using trace::NodePicture;
using trace::NodeState;
using trace::QuorumPicture;
using trace::ReplicaPicture;

constexpr double quorum_margin = 16;
constexpr double quorum_head_height = 56;  // the sentence, and the ruler of epochs
constexpr double voter_row_height = 58;
constexpr double quorum_legend_height = 62;
constexpr double hexagon_width = 78;
constexpr double hexagon_height = 42;
constexpr double votes_gutter = 44;  // for the votes, right of the hexagons
constexpr double voter_words_width = 158;
constexpr double timer_width = 40;
constexpr double voter_end_width = 56;  // right of the cells: "end 1234"

// Pre-votes and refusals have no lasting effect, so their arrows disappear after this time.
constexpr Duration answer_shown = Duration::milliseconds(600);

bool is_down(const NodePicture& node) {
    return node.state == NodeState::crashed || node.state == NodeState::lost_power ||
           node.state == NodeState::stopped || node.state == NodeState::unknown;
}

Color tint(LeaderEpoch epoch) {
    const std::array colors{Color::epoch_0, Color::epoch_1, Color::epoch_2, Color::epoch_3};
    return colors[std::size_t(std::max(0, epoch.value())) % colors.size()];
}

enum class EpochCell : std::uint8_t { committed, open, lost };

Look look_of(EpochCell state, LeaderEpoch epoch) {
    if (state == EpochCell::committed) return Look::framed(Color::quorum, 1, tint(epoch));
    Look look = Look::stroke(Color::quorum, 1.2, Dash::dashed);
    look.fill = Fill::hatched;
    look.color = Color::outline;
    if (state == EpochCell::lost) look = Look::stroke(Color::trouble, 1.4, Dash::dashed);
    return look;
}

void add_epoch_cell(
    Scene& scene, Box box, const Look& look, const std::string& text, const std::string& id) {
    const Box inner = box.adjusted(1, 0, -1, 0);
    scene.rectangle(inner, look, id);
    const Letters letters = Letters::small(Color::ink).centred();
    if (look.fill == Fill::hatched && !text.empty()) {  // digits need a plain background
        const double half = std::min(letters.width(text) / 2, inner.width / 2 - 2);
        scene.rectangle({box.center().x - half, box.center().y - 7, 2 * half, 14},
                        Look::solid(Color::paper));
    }
    if (look.fill == Fill::none) {
        scene.line(inner.top_left(), inner.bottom_right(), Look::stroke(look.line, 1));
        scene.line(inner.bottom_left(), inner.top_right(), Look::stroke(look.line, 1));
    }
    scene.text(box, text, letters);
}

// A vote from one row to another.
struct Arrow {
    std::size_t from = 0;
    std::size_t to = 0;
    bool is_pre_vote = false;
    bool is_granted = true;
};

class QuorumLayout {
public:
    explicit QuorumLayout(const View& view)
        : view_(view),
          scene_(view.size),
          voters_(quorum_rows(view.all)),
          electing_(view.now.voters()) {
        if (electing_.empty()) electing_ = voters_;
        choose_columns();
    }

    Scene build() {
        draw_head();
        for (std::size_t i = 0; i < voters_.size(); ++i)
            draw_row(i);
        draw_ruler();
        draw_arrows();
        draw_legend();
        scene_.highlight(view_.highlights);
        return std::move(scene_);
    }

private:
    static constexpr double left = quorum_margin + hexagon_width + votes_gutter + voter_words_width;

    const NodePicture& node(NodeId id) const {
        static const NodePicture absent;
        const auto found = view_.now.nodes->find(id);
        return found == view_.now.nodes->end() ? absent : *found->second;
    }

    const ReplicaPicture* log(NodeId id) const {
        const trace::ReplicaKey key{{std::string(metadata_topic), PartitionIndex(0)}, id};
        const auto found = view_.now.replicas->find(key);
        return found == view_.now.replicas->end() ? nullptr : &*found->second;
    }

    // The last reported high watermark, also when the log was truncated since. A follower
    // receives it before it has written the records.
    Offset committed_of(const ReplicaPicture& its) const {
        const Offset said = node(its.node).quorum.committed;
        return std::min(std::max(its.high_watermark, said), its.log_end);
    }

    VoterReading reading_of(NodeId id) const {
        const auto found = view_.voters.find(id);
        return found == view_.voters.end() ? VoterReading() : found->second;
    }

    bool votes_now(NodeId id) const { return std::ranges::count(electing_, id) > 0; }

    std::string name_of(NodeId id) const { return view_.all.node_name(id); }

    double top_of(std::size_t row) const {
        return quorum_head_height + voter_row_height * double(row);
    }

    // The left edge of the cell of `offset`.
    double x_of(Offset offset) const {
        const auto columns = std::clamp<std::int64_t>(offset - first_, 0, columns_);
        return left + cell_width_ * double(columns);
    }

    void choose_columns();
    const NodePicture* leader() const;
    std::string head_text() const;
    std::string role_text(const NodePicture& node) const;
    std::string vote_text(const NodePicture& node) const;
    std::vector<Arrow> arrows() const;

    void draw_head();
    void draw_row(std::size_t row);
    void draw_hexagon(const NodePicture& node, NodeId id, double middle);
    void draw_log(const ReplicaPicture& log, double y);
    void draw_end(const ReplicaPicture& log, double y);
    void draw_cells(const ReplicaPicture& log, const BatchPicture& batch, double y);
    void draw_committed(const ReplicaPicture& log, double y);
    void draw_ruler();
    void draw_arrows();
    void draw_arrow(const Arrow& arrow, std::size_t track);
    void draw_legend();

    const View& view_;
    Scene scene_;
    std::vector<NodeId> voters_;    // each has a row
    std::vector<NodeId> electing_;  // the voters now
    Offset first_;                  // the offset of the first column
    std::int64_t columns_ = 0;      // shown
    double cell_width_ = sizes::cell_width;
    std::map<LeaderEpoch, Offset> begins_;  // the first cell of each epoch on screen
    bool has_open_ = false;
    bool has_lost_ = false;
    bool has_refusal_ = false;
    bool has_open_timer_ = false;
};

// The newest offsets of all logs, including records that were lost at their ends.
void QuorumLayout::choose_columns() {
    Offset end{0};
    for (const NodeId id : voters_) {
        const ReplicaPicture* const one = log(id);
        if (one == nullptr) continue;
        end = std::max(end, one->log_end);
        if (!one->lost.empty() && one->lost.back().last + 8 > one->log_end)
            end = std::max(end, one->lost.back().last + 1);
    }
    const double widest = Letters::small(Color::ink).width(std::to_string(end.value()));
    cell_width_ = std::max(cell_width_, widest + 6);
    const double width = view_.size.width - left - voter_end_width - quorum_margin;
    const auto room = std::max<std::int64_t>(4, std::int64_t(width / cell_width_));
    first_ = std::max(Offset(0), end - room);
    columns_ = end - first_;
}

// The node with the role of leader in the latest epoch; null without one.
const NodePicture* QuorumLayout::leader() const {
    const NodePicture* found = nullptr;
    for (const NodeId id : voters_) {
        const NodePicture& one = node(id);
        if (one.quorum.role != trace::QuorumRole::leader || is_down(one)) continue;
        if (found == nullptr || found->quorum.epoch < one.quorum.epoch) found = &one;
    }
    return found;
}

std::string QuorumLayout::head_text() const {
    LeaderEpoch epoch{0};
    Offset committed{0};
    bool is_known = false;
    for (const NodeId id : voters_) {
        epoch = std::max(epoch, node(id).quorum.epoch);
        const ReplicaPicture* const its = log(id);
        if (its == nullptr) continue;
        epoch = std::max(epoch, its->leader_epoch);  // the only trace of a voter that is down
        committed = std::max(committed, committed_of(*its));
        is_known = is_known || its->is_high_watermark_known;
    }
    const auto running = std::ranges::count_if(electing_, [this](NodeId id) {
        return !is_down(node(id)) && node(id).state != NodeState::paused;
    });
    const NodePicture* const first = leader();
    const bool is_led = first != nullptr && first->quorum.epoch == epoch;
    std::string text = view_.tr("Epoch %1 · ", epoch.value());
    text += is_led ? view_.tr("leader %1", name_of(first->id)) : view_.tr("no leader");
    is_known = is_known || committed > Offset(0);
    text += is_known ? view_.tr(" · committed below %1", committed.value())
                     : view_.tr(" · committed offset unknown");
    const auto majority = ssize(electing_) / 2 + 1;
    text += view_.tr(plural(" · %2 of %1 voter running",
                            " · %2 of %1 voters running",
                            electing_.size(),
                            running));
    if (running < majority) text += view_.tr(": a majority needs %1", majority);
    return text;
}

std::string QuorumLayout::role_text(const NodePicture& one) const {
    if (is_down(one)) return state_text(one.state, view_.tr);
    const QuorumPicture& quorum = one.quorum;
    const NodePicture* const first = leader();
    const bool is_late =
        first != nullptr && first != &one && quorum.role == trace::QuorumRole::leader;
    const std::map<std::optional<trace::QuorumRole>, std::string> words{
        {trace::QuorumRole::leader, is_late ? view_.tr("former leader") : view_.tr("★ leader")},
        {trace::QuorumRole::follower, view_.tr("follows %1", name_of(quorum.leader))},
        {trace::QuorumRole::voted, view_.tr("has voted")},
        {trace::QuorumRole::unattached, view_.tr("no known leader")},
        {trace::QuorumRole::prospective, view_.tr("asks for pre-votes")},
        {trace::QuorumRole::candidate, view_.tr("asks for votes")},
        {trace::QuorumRole::resigned, view_.tr("resigned")},
        {trace::QuorumRole::observer, view_.tr("observer")}};
    const auto found = words.find(quorum.role.value());
    const std::string role = found == words.end() ? quorum.role.text() : found->second;
    if (one.state == NodeState::paused) return state_text(one.state, view_.tr);
    return role;
}

std::string QuorumLayout::vote_text(const NodePicture& one) const {
    const QuorumPicture& quorum = one.quorum;
    if (quorum.role.empty()) return {};
    const std::string epoch = view_.tr("epoch %1 · ", quorum.epoch.value());
    if (!votes_now(one.id)) return epoch + view_.tr("not a voter");
    if (const auto tally = reading_of(one.id).tally)
        return epoch + tally_text(*tally, electing_.size(), view_.tr);
    if (quorum.voted == no_node) return epoch + view_.tr("no vote");
    const bool is_itself = quorum.voted == one.id;
    return epoch + (is_itself ? view_.tr("voted for itself")
                              : view_.tr("voted for %1", name_of(quorum.voted)));
}

void QuorumLayout::draw_head() {
    const bool is_led = leader() != nullptr;
    Letters letters{.color = is_led ? Color::ink : Color::trouble, .weight = Weight::bold};
    letters.pixels = sizes::title;
    const std::string text = head_text();
    const Box line(quorum_margin, 2, view_.size.width - 2 * quorum_margin, 24);
    scene_.paragraph(line, text, letters.fitted(text, line.width));
}

void QuorumLayout::draw_row(std::size_t row) {
    const NodeId id = voters_[row];
    const NodePicture& one = node(id);
    const double y = top_of(row);
    const double middle = y + voter_row_height / 2 - 4;
    if (row > 0) {
        const double line = y - 4;
        scene_.line({quorum_margin, line},
                    {view_.size.width - quorum_margin, line},
                    Look::stroke(Color::grid));
    }
    draw_hexagon(one, id, middle);
    const double x = quorum_margin + hexagon_width + votes_gutter;
    const bool is_first = &one == leader();
    const Color color = is_down(one) ? Color::trouble : Color::ink;
    const Letters role{.color = color, .weight = bold_if(is_first || is_down(one))};
    scene_.text({x, middle - 24, voter_words_width - 4, 18},
                role_text(one),
                role.fitted(role_text(one), voter_words_width - 4));
    const Letters plain = Letters::small(Color::secondary);
    scene_.text({x, middle - 7, voter_words_width - 4, 16}, vote_text(one), plain);
    if (const auto timer = reading_of(id).timer) {
        add_timer_bar(scene_, {x + 1, middle + 13, timer_width, 7}, *timer);
        scene_.text({x + timer_width + 6, middle + 8, voter_words_width - timer_width - 8, 16},
                    timer_text(*timer, view_.tr),
                    timer->left ? plain.in(Color::ink) : plain);
        has_open_timer_ = has_open_timer_ || !timer->left;
    }
    if (const ReplicaPicture* const its = log(id)) draw_log(*its, y + 8);
}

// The leader has a double line. A dotted line asks for votes, a dashed one is not running, and a
// thin grey one is not a voter.
void QuorumLayout::draw_hexagon(const NodePicture& one, NodeId id, double middle) {
    const Box box =
        Box::around({quorum_margin + hexagon_width / 2, middle}, {hexagon_width, hexagon_height});
    const std::string scene_id = node_id(id);
    if (view_.selected == scene_id) scene_.polygon(hexagon(box.grown(5)), Look::solid(Color::halo));
    const bool is_first = &one == leader();
    const bool asks = one.quorum.role == trace::QuorumRole::candidate ||
                      one.quorum.role == trace::QuorumRole::prospective;
    const bool votes = votes_now(id);
    const Color alive = votes ? Color::quorum : Color::outline;
    const Color line = is_down(one) ? Color::trouble : alive;
    const double width = is_first ? sizes::leader_line : votes ? 1.6 : 1;
    Look look = Look::framed(line, width, Color::paper);
    if (asks) look.dash = Dash::dotted;
    if (is_down(one)) look.dash = Dash::dashed;
    scene_.polygon(hexagon(box), look, scene_id);
    if (is_first) scene_.polygon(hexagon(box.grown(-4)), Look::framed(line, 1.4, Color::leading));
    const std::string name = name_of(id);
    const Color ink = votes ? Color::ink : Color::secondary;
    Letters letters{.color = is_down(one) ? Color::trouble : ink,
                    .weight = Weight::bold,
                    .align = Align::centre};
    letters = letters.fitted(name, hexagon_width - 12);
    const double height = letters.line_height() * double(letters.wrap(name, box.width - 4).size());
    const std::optional<Tally> tally = reading_of(id).tally;
    const double top = middle - height / 2 - (tally ? 4 : 0);
    scene_.paragraph({box.x + 2, top, box.width - 4, 0}, name, letters);
    if (tally) add_ballots(scene_, {box.center().x, middle + 10}, *tally, electing_.size());
}

void QuorumLayout::draw_log(const ReplicaPicture& its, double y) {
    for (const BatchPicture& batch : its.recent)
        draw_cells(its, batch, y);
    for (const BatchPicture& batch : its.lost) {
        if (batch.last >= its.log_end) draw_cells(its, batch, y);
    }
    const double bottom = y + sizes::cell_height;
    const double end = x_of(its.log_end);
    const Look bracket = Look::stroke(Color::ink, sizes::leader_line);
    scene_.line({end + 3, y - 1}, {end + 3, bottom + 1}, bracket);
    for (const double at : {y - 1, bottom + 1})
        scene_.line({end - 1, at}, {end + 4, at}, bracket);
    const double synced = x_of(std::min(its.synced, its.log_end));
    scene_.line({x_of(its.log_start), bottom + 5},
                {synced, bottom + 5},
                Look::stroke(Color::ink, 3));
    draw_end(its, y);
    draw_committed(its, y);
}

// When the log ends left of the columns, its end is written beside its lost records, or below.
void QuorumLayout::draw_end(const ReplicaPicture& its, double y) {
    const Letters letters = Letters::small(Color::ink, true);
    const std::string end = std::to_string(its.log_end.value());
    if (its.log_end >= first_) {
        const Point at(x_of(first_ + columns_) + 10, y + 12);
        scene_.text_at(at, view_.tr("end %1", end), letters);
        return;
    }
    const std::string text = view_.tr("ends at %1, far behind", end);
    Point at(left + 10, y + 12);
    for (const BatchPicture& batch : its.lost) {
        if (batch.last >= first_) at.x = std::max(at.x, x_of(batch.last + 1) + 10);
    }
    if (at.x + letters.width(text) > view_.size.width - quorum_margin)
        at = {left + 10, y + sizes::cell_height + 14};
    scene_.text_at(at, text, letters);
}

void QuorumLayout::draw_cells(const ReplicaPicture& its, const BatchPicture& batch, double y) {
    const bool is_lost = batch.fate != trace::BatchFate::present;
    const Offset from = std::max({batch.base, first_, is_lost ? its.log_end : its.log_start});
    const std::string id = event_id("batch", batch.event);
    for (Offset at = from; at <= batch.last && at < first_ + columns_; ++at) {
        const bool is_open = at >= committed_of(its);
        const EpochCell state = is_lost   ? EpochCell::lost
                                : is_open ? EpochCell::open
                                          : EpochCell::committed;
        has_open_ = has_open_ || state == EpochCell::open;
        has_lost_ = has_lost_ || is_lost;
        const Box box(x_of(at), y, cell_width_, sizes::cell_height);
        if (view_.selected == id)
            scene_.rectangle(box.adjusted(-2, -4, 2, 4), Look::solid(Color::halo));
        const std::string text = batch.is_control ? "◆" : std::to_string(at.value());
        add_epoch_cell(scene_, box, look_of(state, batch.leader_epoch), text, id);
        if (is_lost) continue;
        const auto [begin, is_new] = begins_.try_emplace(batch.leader_epoch, at);
        if (!is_new) begin->second = std::min(begin->second, at);
    }
}

// The pole marks the high watermark on this voter.
void QuorumLayout::draw_committed(const ReplicaPicture& its, double y) {
    const Offset committed = committed_of(its);
    if (committed < first_ || its.log_end < first_) return;
    if (!its.is_high_watermark_known && committed == Offset(0)) return;
    const double x = x_of(committed);
    const double bottom = y + sizes::cell_height + 8;
    scene_.line({x, y - 4}, {x, bottom}, Look::stroke(Color::ink, sizes::leader_line));
    const std::string text = view_.tr("committed below %1", committed.value());
    const Letters letters = Letters::small(Color::ink);
    const double width = letters.width(text);
    const double begin = std::max(left, x - width - 4);
    scene_.text_at({begin, bottom + 6}, text, letters);
}

// The ruler above the columns shows where each epoch begins.
void QuorumLayout::draw_ruler() {
    double free_from = left - 30;
    const double bottom = top_of(voters_.size()) - 10;
    for (const auto& [epoch, begin] : begins_) {
        const double x = x_of(begin);
        const Look dotted = Look::stroke(Color::quorum, 1.6, Dash::dotted);
        if (begin > first_) scene_.line({x, quorum_head_height - 14}, {x, bottom}, dotted);
        const std::string text = view_.tr("epoch %1", epoch.value());
        const Letters letters = Letters::small(Color::quorum, true);
        if (x < free_from) continue;
        scene_.text_at({x + 2, quorum_head_height - 12}, text, letters);
        free_from = x + letters.width(text) + 8;
    }
}

std::vector<Arrow> QuorumLayout::arrows() const {
    const auto row_of = [&](NodeId id) {
        return std::size_t(std::ranges::find(voters_, id) - voters_.begin());
    };
    std::vector<Arrow> found;
    for (std::size_t row = 0; row < voters_.size(); ++row) {
        const QuorumPicture& quorum = node(voters_[row]).quorum;
        const std::size_t voted = row_of(quorum.voted);
        if (voted < voters_.size() && voted != row) found.push_back({row, voted});
        if (!quorum.answer || view_.time > quorum.answer->time + answer_shown) continue;
        const trace::VotePicture& answer = *quorum.answer;
        const std::size_t asked = row_of(answer.candidate);
        const bool is_vote = !answer.is_pre_vote && answer.is_granted;  // has its arrow already
        if (asked == voters_.size() || is_vote) continue;
        found.push_back({row, asked, answer.is_pre_vote, answer.is_granted});
    }
    return found;
}

void QuorumLayout::draw_arrows() {
    const std::vector<Arrow> all = arrows();
    for (std::size_t i = 0; i < all.size(); ++i)
        draw_arrow(all[i], i);
}

// From the hexagon of the voter to that of the candidate; each arrow has its own track.
void QuorumLayout::draw_arrow(const Arrow& arrow, std::size_t track) {
    const double edge = quorum_margin + hexagon_width - 2;
    const double x = edge + 12 + std::min<double>(double(track) * 9, votes_gutter - 22);
    const double shift = double(track % 3) * 5 - 5;
    const double from = top_of(arrow.from) + voter_row_height / 2 - 4 + shift;
    const double to = top_of(arrow.to) + voter_row_height / 2 - 4 + shift;
    const Color color = arrow.is_granted ? Color::quorum : Color::trouble;
    const Look look = Look::stroke(color, 2, arrow.is_pre_vote ? Dash::dashed : Dash::solid);
    scene_.line({edge, from}, {x, from}, look);
    scene_.line({x, from}, {x, to}, look);
    scene_.line({x, to}, {edge + 4, to}, look);
    const Point tip(edge, to);
    scene_.polygon(Polygon({tip, tip + Point(9, -5), tip + Point(9, 5)}),
                   Look::framed(color, 1, color));
    has_refusal_ = has_refusal_ || !arrow.is_granted;
    if (!arrow.is_granted) scene_.cross({x, (from + to) / 2}, 6);
}

void QuorumLayout::draw_legend() {
    Legend legend(scene_, quorum_margin, top_of(voters_.size()) + 12);
    const auto explain = [&](const Look& look, const std::string& text) {
        const Point at = legend.add(24, text);
        add_epoch_cell(scene_, {at.x, at.y - 7, 20, 14}, look, {}, {});
    };
    if (has_open_) explain(look_of(EpochCell::open, {}), view_.tr("not known to be committed"));
    if (has_lost_) explain(look_of(EpochCell::lost, {}), view_.tr("truncated"));
    legend.add(0, view_.tr("arrow = vote · dashed = pre-vote"));
    if (has_refusal_) legend.add(0, view_.tr("✕ = refused"));
    if (has_open_timer_) {
        const Point at = legend.add(24, view_.tr("restarted before it fires"));
        add_timer_bar(scene_, {at.x, at.y - 3.5, 20, 7}, {});
    }
    legend.add(0, view_.tr("thick bar = synced to disk"));
    legend.add(0, view_.tr("◆ = control record"));
}

}  // namespace

std::vector<NodeId> voters_of(const trace::Snapshot& all) {
    std::vector<NodeId> voters;
    for (const auto& [id, node] : *all.nodes) {
        if (node->is_voter && node->role != trace::NodeRole::zookeeper) voters.push_back(id);
    }
    return voters;
}

std::vector<NodeId> quorum_rows(const trace::Snapshot& all) {
    std::vector<NodeId> rows = voters_of(all);
    if (!rows.empty()) return rows;
    for (const auto& [id, node] : *all.nodes) {
        if (node->is_voter) rows.push_back(id);
    }
    return rows;
}

bool has_quorum(const trace::Snapshot& all) {
    return voters_of(all).size() > 1;
}

int quorum_height(std::size_t voters) {
    return int(quorum_head_height + voter_row_height * double(voters) + quorum_legend_height);
}

Scene layout_quorum(const View& view) {
    return QuorumLayout(view).build();
}

}  // namespace glasslog::gui
