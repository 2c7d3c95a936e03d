#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui::staging {
namespace {

constexpr double narrow_card = 480;
constexpr double squares_line = 28;
constexpr double header_without_squares = 340;  // the name, the tools and the label of the squares
constexpr std::size_t all_rows = 1'000'000;

// From the largest to the smallest. The columns are those of Density.
// clang-format off
constexpr Density densities[] = {
    {RowStyle::shelf,  62, 142,  0, 18, 12,   0, {72, 66}, 81, 21, 22},
    {RowStyle::shelf,  56, 124,  0, 16, 12,   0, {58, 52}, 65, 18, 20},
    {RowStyle::shelf,  56, 108,  0, 16, 10,   0, {46, 40}, 52, 14, 20},
    {RowStyle::beside, 48,  92, 48, 10, 12, 156, {62, 56}, 69, 19, 20},
    {RowStyle::beside, 46,  76, 35,  9, 10, 148, {54, 44}, 60, 17, 19},
    {RowStyle::beside, 40,  62, 27,  8, 10, 140, {48, 34}, 54, 14, 17},
    {RowStyle::beside, 34,  49, 24,  3,  6, 140, {48, 24}, 54, 14, 16},
    {RowStyle::beside, 40,  62,  0,  6, 10, 140, {48, 34}, 54, 14, 17},
    {RowStyle::beside, 34,  49,  0,  4,  6, 140, {48, 24}, 54, 14, 16},
    {RowStyle::thin,   36,  32,  0,  5,  8,  56, {44, 24}, 48, 14, 16},
    {RowStyle::thin,   36,  32,  0,  5,  8,  56, {38, 24}, 42, 14, 16, 2},
    {RowStyle::thin,   30,  24,  0,  2,  5,  56, {38, 19}, 42, 14, 15, 2},
    {RowStyle::thin,   30,  24,  0,  2,  5,  54, {22, 19}, 25, 14, 15, 3},
    {RowStyle::thin,   30,  24,  0,  2,  5,  54, {22, 19}, 25, 14, 15, 4},
};
// clang-format on

const StageLog* log_on(const StageBroker& broker, const PartitionName& partition) {
    for (const StageLog& log : broker.logs) {
        if (log.partition.partition == partition.partition &&
            log.partition.topic == partition.topic)
            return &log;
    }
    return nullptr;
}

// Without a leader, the first replica stands for the partition, so that it stays on the stage.
void list_replicas(std::vector<BrokerPlan>& cards, RowPlan row, Layer layer) {
    const auto leader = std::ranges::find_if(cards, [&](const BrokerPlan& card) {
        return card.broker->node.id == row.partition->leader;
    });
    bool needs_main = leader == cards.end() || !log_on(*leader->broker, row.partition->name);
    for (BrokerPlan& card : cards) {
        row.log = log_on(*card.broker, row.partition->name);
        if (row.log == nullptr) continue;
        row.is_main = needs_main || card.broker->node.id == row.partition->leader;
        needs_main = false;
        if (row.is_large() || layer != Layer::records) card.rows.push_back(row);
    }
}

// Topics are in the order of their producers, so that the wires do not cross.
std::vector<const StageTopic*> ordered_topics(const StageModel& model) {
    std::vector<const StageTopic*> topics;
    for (const StageTopic& topic : model.topics)
        topics.push_back(&topic);
    std::ranges::stable_sort(topics, {}, [&](const StageTopic* topic) {
        return std::ranges::find(model.producers, topic->name, &StageProducer::topic);
    });
    return topics;
}

// Chooses a density for the cards of the brokers, and places their rows.
class BrokerColumn {
public:
    BrokerColumn(Plan& plan, const StageModel& model, const StageView& view, Box column)
        : plan_(plan), model_(model), view_(view), column_(column) {
        plan.brokers = list_brokers(model, view.layer);
        for (const BrokerPlan& card : plan.brokers) {
            const auto large = std::size_t(std::ranges::count_if(card.rows, &RowPlan::is_large));
            counts_.push_back({large, card.rows.size() - large});
        }
    }

    void choose_density();

    // Returns the y below the last card.
    double place_cards();

private:
    struct Counts {
        std::size_t large = 0;
        std::size_t small = 0;
    };

    Density adapted(Density density) const;
    bool is_suitable(const Density& density) const;
    double card_height(const Counts& counts, std::size_t cells_max) const;
    double total_height(std::size_t cells_max) const;
    void stretch();
    void place_rows(BrokerPlan& card) const;
    void place_squares(BrokerPlan& card) const;

    double square_width() const { return model_.topics.size() > 1 ? 38 : 24; }

    bool has_squares_line(std::size_t count) const {
        return count > 0 &&
               double(count) * (square_width() + 2) > column_.width - header_without_squares;
    }

    Plan& plan_;
    const StageModel& model_;
    const StageView& view_;
    Box column_;
    std::vector<Counts> counts_;  // for each card
    std::size_t cells_max_ = all_rows;
};

Density BrokerColumn::adapted(Density density) const {
    if (plan_.is_upright) density.header = std::max(density.header, 44.0);
    if (density.style == RowStyle::thin && model_.topics.size() > 1) density.label_width += 68;
    if (density.style == RowStyle::shelf && !model_.annotations.logs.empty())
        density.span_lane = 24;
    density.leader_row += density.span_lane;
    if (density.style == RowStyle::beside && column_.width < narrow_card) {
        density.label_width = 92;
        density.tile.width = 38;
        density.pitch = 42;
    }
    return density;
}

bool BrokerColumn::is_suitable(const Density& density) const {
    const double width = column_.width;
    switch (density.style) {
        case RowStyle::story:
            return false;
        case RowStyle::shelf:
            return (width >= 7 * density.pitch || density.tile_pixels == type::pixels_min) &&
                   std::ranges::all_of(counts_, [](const Counts& one) { return one.small == 0; });
        case RowStyle::beside:
            return width >= density.label_width + 7.4 * density.pitch ||
                   density.tile_pixels == type::pixels_min;
        case RowStyle::thin:
            break;
    }
    if (plan_.is_upright && density.leader_row < 30) return false;
    return density.columns == 1 ||
           (width - 12) / density.columns >= density.label_width + 3 * density.pitch + 8;
}

double BrokerColumn::card_height(const Counts& counts, std::size_t cells_max) const {
    const Density& density = plan_.density;
    const auto columns = std::size_t(density.columns);
    const std::size_t lines = (std::min(counts.large, cells_max) + columns - 1) / columns;
    double rows = double(lines) * density.leader_row + double(counts.small) * density.follower_row;
    if (density.follower_row == 0 && has_squares_line(counts.small)) rows += squares_line;
    return density.header + rows + (rows > 0 ? density.padding : 4);
}

double BrokerColumn::total_height(std::size_t cells_max) const {
    double sum = -plan_.density.gap;
    for (const Counts& counts : counts_)
        sum += card_height(counts, cells_max) + plan_.density.gap;
    return std::max(sum, 0.0);
}

// Gives the height that is left over to the rows, pixel by pixel, until the tiles are almost
// square.
void BrokerColumn::stretch() {
    Density& density = plan_.density;
    if (plan_.is_upright || density.style == RowStyle::shelf) return;
    for (int step = 0; step < 18; ++step) {
        const Density before = density;
        if (density.tile.height < density.tile.width * 0.88) {
            density.tile.height += 1;
            density.leader_row += 1;
        }
        if (density.follower_row > 0 && density.follower_row < density.tile.height - 4)
            density.follower_row += 1;
        if (step % 2 == 0 && density.header < 48) density.header += 1;
        if (step % 2 == 1 && density.padding < 10) density.padding += 1;
        if (step % 3 == 2) density.leader_row += 1;
        if (total_height(all_rows) <= column_.height) continue;
        density = before;
        return;
    }
}

void BrokerColumn::choose_density() {
    for (const Density& listed : densities) {
        const Density density = adapted(listed);
        if (!is_suitable(density)) continue;
        plan_.density = density;
        if (total_height(all_rows) <= column_.height) return stretch();
    }
    const auto columns = std::size_t(plan_.density.columns);
    std::size_t cells = std::max<std::size_t>(columns, 3);
    cells += (columns - cells % columns) % columns;
    while (cells < all_rows && total_height(cells + columns) <= column_.height)
        cells += columns;
    cells_max_ = cells;
    // An unfolded card has one more cell, for the button that folds it again.
    for (Counts& counts : counts_) {
        if (view_.is_unfolded && counts.large > cells) ++counts.large;
    }
}

void BrokerColumn::place_rows(BrokerPlan& card) const {
    const Density& density = plan_.density;
    const double inset = density.style == RowStyle::shelf ? 14 : 8;
    const double gap = density.columns > 1 ? 4 : 0;
    const double width = (card.box.width - 2 * inset + gap) / density.columns;
    Point next(card.box.x + inset, card.box.y + density.header);
    const auto take_cell = [&](double height) {
        const Box cell{std::round(next.x), next.y, std::round(width - gap), height - 2};
        next.x += width;
        if (next.x > card.box.right() - inset - 1) next = {card.box.x + inset, next.y + height};
        return cell;
    };
    const bool is_folding = card.rows.size() > cells_max_;
    if (is_folding && !view_.is_unfolded) {
        card.more_rows.hidden_count = card.rows.size() - (cells_max_ - 1);
        card.rows.resize(cells_max_ - 1);
    }
    for (RowPlan& row : card.rows)
        row.box = take_cell(row.is_large() ? density.leader_row : density.follower_row);
    if (is_folding) card.more_rows.box = take_cell(density.leader_row);
}

void BrokerColumn::place_squares(BrokerPlan& card) const {
    constexpr double label_width = 66;
    constexpr double rest_width = 40;
    if (card.squares.empty()) return;
    const Density& density = plan_.density;
    const double pitch = square_width() + 2;
    Box line{card.box.right() - (plan_.is_upright ? 112 : 90) - double(card.squares.size()) * pitch,
             card.box.y + density.header / 2 - 10,
             square_width(),
             20};
    if (has_squares_line(card.squares.size())) {
        line.x = card.box.x + 14 + label_width;
        line.y = card.box.bottom() - density.padding - squares_line + 3;
        const double room = card.box.right() - 8 - line.x;
        if (double(card.squares.size()) * pitch > room) {
            const auto shown = std::size_t((room - rest_width) / pitch);
            card.more_squares = {{line.x + double(shown) * pitch, line.y, rest_width, line.height},
                                 card.squares.size() - shown};
            card.squares.resize(shown);
        }
    }
    card.squares_label = {line.x - label_width, line.y, label_width - 6, line.height};
    for (RowPlan& square : card.squares) {
        square.box = line;
        line.x += pitch;
    }
}

double BrokerColumn::place_cards() {
    const Density& density = plan_.density;
    const bool is_centred = !plan_.is_upright && !is_for_building(view_.tools);
    const std::size_t cells_shown = view_.is_unfolded ? all_rows : cells_max_;
    const double gaps = std::max(double(counts_.size()) - 1, 1.0);
    const double spare = std::max(column_.height - total_height(cells_shown), 0.0);
    const double wider = plan_.is_upright ? 0 : std::floor(std::min(spare / gaps, 6.0));
    double y = column_.y + (is_centred ? std::floor((spare - wider * gaps) / 2) : 0);
    double end = y;
    for (std::size_t i = 0; i < counts_.size(); ++i) {
        BrokerPlan& card = plan_.brokers[i];
        const double height = card_height(counts_[i], cells_shown);
        card.box = {column_.x, y, column_.width, height};
        if (density.follower_row == 0) {
            const auto small = std::ranges::stable_partition(card.rows, &RowPlan::is_large);
            card.squares.assign(small.begin(), small.end());
            card.rows.erase(small.begin(), small.end());
        }
        place_rows(card);
        place_squares(card);
        end = card.box.bottom();
        y = end + density.gap + wider;
    }
    return end;
}

}  // namespace

std::vector<BrokerPlan> list_brokers(const StageModel& model, Layer layer) {
    std::vector<BrokerPlan> cards;
    for (const StageBroker& broker : model.brokers)
        cards.push_back({&broker});
    for (const StageTopic* topic : ordered_topics(model)) {
        for (const StagePartition& partition : topic->partitions)
            list_replicas(cards, {topic, &partition}, layer);
    }
    return cards;
}

double plan_brokers(Plan& plan, const StageModel& model, const StageView& view, Box column) {
    const bool has_ghost = view.tools == Tools::workshop;
    const double ghost = plan.is_upright ? 40 : 34;
    const double board = plan.is_upright || model.annotations.boards.empty() ? 0 : 80;
    BrokerColumn cards(plan,
                       model,
                       view,
                       column.adjusted(0, 0, 0, has_ghost ? -board - ghost - 10 : 0));
    cards.choose_density();
    const double end = cards.place_cards();
    if (!has_ghost) return end;
    const double rest = plan.is_upright ? 0 : column.bottom() - end - 12;
    if (rest >= ghost) {
        plan.add_broker = {column.x, end + 12, column.width, rest};
    } else {
        plan.add_broker = {column.x, end + 10, column.width, ghost};
    }
    return plan.add_broker.bottom();
}

Box strip_of(const RowPlan& row, const Density& density) {
    const Box& box = row.box;
    const double height = density.tile.height;
    const Box tiles = box.adjusted(density.label_width, 0, -2, 0);
    switch (density.style) {
        case RowStyle::story:
            return row.strip;
        case RowStyle::shelf:
            return {box.x + 10, box.y + 40, box.width - 16, height};
        case RowStyle::thin:
            return {tiles.x, box.center().y - height / 2, tiles.width - 2, height};
        case RowStyle::beside:
            break;
    }
    const double spare = box.height - height;
    const double margin = spare >= 30 ? 8 : spare >= 25 ? 6 : 4;
    const double small = density.follower_row > 0 ? density.follower_row - 5 : height;
    return {tiles.x,
            box.y + std::lerp(3.0, std::max(spare - margin, 3.0), row.growth),
            tiles.width,
            std::lerp(small, height, row.growth)};
}

double port_of(const RowPlan& row, const Density& density) {
    return density.style == RowStyle::beside ? row.box.center().y
                                             : strip_of(row, density).center().y;
}

}  // namespace glasslog::gui::staging
