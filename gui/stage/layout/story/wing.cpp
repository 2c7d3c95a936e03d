#include "gui/stage/layout/story/wing.hpp"

#include "gui/stage/layout/drawing/parts.hpp"
#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

constexpr double block_gap = 10;
constexpr double frame_inset = 9;
constexpr double arrow_room = 18;

Scene sketch_portrait(const Sketcher& sketcher, const Portrait& portrait, double width) {
    const bool is_large = sketcher.pixels > 15;
    const Point inset(is_large ? 15 : 11, sketcher.pixels * 2 - 21);
    const double room = width - 2 * inset.x;
    const double radius = is_large ? 21 : 14;
    Scene badge({2 * radius, 2 * radius});
    draw_badge(badge, portrait.icon, {radius, radius}, radius);

    const double beside = room - 2 * radius - 4;
    const std::string name = sketcher.model.cast.name_of(portrait.node->name, sketcher.tr);
    Letters letters{portrait.node->is_up() ? Color::text : Color::text_soft,
                    sketcher.pixels + 4,
                    Weight::bold};
    while (letters.pixels > 16 && letters.width(name) > beside)
        --letters.pixels;
    const Scene title = flow({sketcher.caption({name, letters}, {}, beside),
                              sketcher.caption({portrait.kind, Tone::muted}, beside)},
                             is_large ? 0 : beside,
                             6);
    std::vector<Scene> states;
    for (const Caption& state : portrait.states)
        states.push_back(sketcher.caption(state, room));

    Scene inner = flow({badge, title}, width, 9);
    stack(inner, flow(std::move(states), room), is_large ? 8 : 3);
    stack(inner, sketcher.trays(portrait.trays, room), is_large ? 8 : 3);
    Scene face({width, std::ceil(inner.size().height + 2 * inset.y)});
    face.add(std::move(inner), inset);
    return face;
}

Scene sketch_clock(const Sketcher& sketcher, double width) {
    const Translator& tr = sketcher.tr;
    const std::int64_t seconds = (sketcher.model.time - Instant()).milliseconds() / 1'000;
    const std::string time = seconds < 120 ? tr("%1 s", seconds)
                             : seconds < 3'600
                                 ? tr("%1 min", seconds / 60)
                                 : tr("%1 h %2 min", seconds / 3'600, seconds / 60 % 60);
    const Scene text =
        sketcher.caption({time, {Color::text, 24, Weight::bold}}, Icon::clock, width);
    Scene face({width, 52});
    face.rectangle({0, 0, width, 52}, Look::solid(Color::area, 16));
    face.add(text, {(width - text.size().width) / 2, 11});
    return face;
}

// Returns the mean y of the logs of these topics, or `otherwise` if they have none.
double mean_level(const Plan& plan, const std::vector<std::string>& topics, double otherwise) {
    double sum = 0;
    int count = 0;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (std::ranges::count(topics, row.topic->name) == 0) continue;
            sum += row.strip.center().y;
            ++count;
        }
    }
    return std::round(count == 0 ? otherwise : sum / count);
}

void draw_group_frame(const Canvas& canvas, const StageGroup& group, const Scene& title) {
    const Box box = std::ranges::find(canvas.plan.groups, &group, &GroupPlan::group)->box;
    canvas.scene.rectangle(
        box,
        group.is_rebalancing
            ? Look{Color::warning_bar, 2, Dash::dashed, Fill::solid, Color::area, 20}
            : Look::framed(Color::edge, 1, Color::area, 20));
    if (canvas.is_highlighted("group:" + group.name)) draw_highlight_ring(canvas.scene, box, 20);
    const Box line{box.x + 16, box.y + frame_inset, title.size().width, title.size().height};
    canvas.scene.add(title, line.top_left());
    canvas.surface.add(
        canvas.selecting({.id = "group/" + group.name, .box = line, .name = spoken(title)},
                         {Subject::Kind::group, {}, group.name}));
}

}  // namespace

bool Wing::Block::has(NodeId node) const {
    return std::ranges::any_of(clients,
                               [&](const Client& one) { return one.portrait.node->id == node; });
}

Wing::Wing(const Script& script, Board::Column side) : script_(script) {
    const StageModel& model = script.model;
    const bool is_left = side == Board::Column::producers;
    if (is_left && model.draws(StageDetail::clock)) blocks_.push_back({Block::Kind::clock});
    const bool has_full_right =
        model.groups.size() > 2 ||
        (!model.groups.empty() && model.groups.front().consumers.size() > 2);
    if (model.draws(StageDetail::controller) && !model.voters.empty() && is_left == has_full_right)
        blocks_.push_back({Block::Kind::controller});
    if (is_left) {
        for (const StageProducer& producer : model.producers)
            blocks_.push_back({Block::Kind::client,
                               {{portrait_of(script, producer), producer.topic, &producer}}});
    } else {
        for (const StageGroup& group : model.groups)
            add_group(group);
    }
    for (const Board& board : model.annotations.boards) {
        if (board.column == side) add_board(board);
    }
}

void Wing::add_group(const StageGroup& group) {
    const bool is_framed = !group.name.empty() && (group.consumers.size() != 1 ||
                                                   script_.model.draws(StageDetail::groups));
    if (is_framed) blocks_.push_back({Block::Kind::group, {}, &group});
    for (const StageConsumer& consumer : group.consumers) {
        if (!is_framed) blocks_.push_back({Block::Kind::client, {}, &group});
        const std::string& topic =
            consumer.partitions.empty() ? group.topic : consumer.partitions.front().topic;
        blocks_.back().clients.push_back(
            {portrait_of(script_, group, consumer), topic, nullptr, &consumer});
    }
}

// Arrows point downwards: a board stands above the client that it feeds, and else below it.
void Wing::add_board(const Board& board) {
    Block block{.kind = Block::Kind::board, .board = &board};
    auto at = blocks_.end();
    for (const Board::Tie& tie : board.ties) {
        at = std::ranges::find_if(blocks_, [&](const Block& one) { return one.has(tie.node); });
        if (at == blocks_.end()) continue;
        block.neighbour = tie.node;
        block.is_above = tie.kind == Board::Tie::Kind::to_node && board.ties.size() == 1;
        if (!block.is_above) ++at;
        break;
    }
    blocks_.insert(at, std::move(block));
}

bool Wing::has_trays() const {
    return std::ranges::any_of(blocks_, [](const Block& block) {
        return block.kind == Block::Kind::board || block.kind == Block::Kind::group ||
               (!block.clients.empty() && !block.clients.front().portrait.trays.empty());
    });
}

double Wing::gap_min() const {
    const StageModel& model = script_.model;
    double gap = model.cuts.empty() ? 0 : 56;
    for (const Block& block : blocks_) {
        for (const Client& client : block.clients) {
            if (!annotation_of(model, client.portrait.node->id).wire.empty()) gap = 150;
        }
    }
    return gap;
}

void Wing::sketch(Block& block, Sketcher sketcher, double width) const {
    using enum Block::Kind;
    const double inset = block.kind == group ? frame_inset : 0;
    if (block.kind == controller) block.face = Scene({width, 78});
    if (block.kind == Block::Kind::clock) block.face = sketch_clock(sketcher, width);
    if (block.kind == board) block.face = sketcher.board(*block.board, width);
    if (block.kind == group) {
        const double room = width - 28;
        const Letters letters{Color::text, sketcher.pixels + 1, Weight::bold};
        const Caption state{block.clients.empty()         ? phrase("no consumer")
                            : block.group->is_rebalancing ? phrase("rebalancing")
                                                          : Phrase(),
                            Tone::warning};
        block.face =
            flow({sketcher.caption({phrase("group"), Tone::muted}, room),
                  sketcher.caption({script_.name_of(block.group->name), letters}, {}, room),
                  sketcher.caption(state, room)},
                 room,
                 4);
    }
    block.height = std::ceil(block.face.size().height) + 2 * inset +
                   (block.neighbour == no_node ? 0 : arrow_room);
    for (Client& one : block.clients) {
        sketcher.chip_icon = script_.model.cast.icon_of(one.topic);
        one.face = sketch_portrait(sketcher, one.portrait, width - 2 * inset);
        block.height += one.face.size().height + inset;
    }
}

void Wing::sketch_all(int pixels, std::size_t chip_lines, double width) {
    height_ = 0;
    for (Block& block : blocks_) {
        sketch(block, {script_.model, script_.tr, pixels, chip_lines}, width);
        height_ += block.height + block_gap;
    }
}

double Wing::fit(Size room) {
    struct Scale {
        int pixels;
        std::size_t chip_lines;
        double cost;
    };

    constexpr Scale scales[] =
        {{17, 4, 0}, {16, 4, 1}, {15, 4, 4}, {14, 4, 10}, {14, 2, 50}, {14, 1, 90}};
    for (const Scale& scale : scales) {
        sketch_all(scale.pixels, scale.chip_lines, room.width);
        if (height_ <= room.height) return scale.cost;
    }
    return std::rbegin(scales)->cost + cost_of::scrolled_pixel * (height_ - room.height);
}

void Wing::fit_upright(double width) {
    for (Block& block : blocks_) {
        for (Client& client : block.clients)
            client.portrait.states.push_back(
                annotation_of(script_.model, client.portrait.node->id).wire);
    }
    sketch_all(15, 3, width);
}

// A client stays in the middle of all replicas while their leader changes.
double Wing::level_of(const Block& block, const Plan& plan, Box column) const {
    if (block.kind == Block::Kind::clock || block.kind == Block::Kind::controller)
        return column.y + block.height / 2 + 8;
    const auto neighbour =
        std::ranges::find_if(blocks_, [&](const Block& one) { return one.has(block.neighbour); });
    const std::vector<Client>& clients =
        neighbour == blocks_.end() ? block.clients : neighbour->clients;
    if (clients.empty()) return column.center().y + (blocks_.size() > 1 ? column.height / 4 : 0);
    const Client& client = clients.front();
    std::vector<std::string> topics = annotation_of(script_.model, client.portrait.node->id).writes;
    topics.push_back(client.topic);
    return mean_level(plan, topics, column.center().y);
}

void Wing::place_clients(const Block& block, Plan& plan) const {
    const double inset = block.kind == Block::Kind::group ? frame_inset : 0;
    if (block.group != nullptr) plan.groups.push_back({block.group, block.box});
    double y = block.box.y + block.face.size().height + 2 * inset;
    for (const Client& client : block.clients) {
        const Box box{block.box.x + inset, y, client.face.size().width, client.face.size().height};
        y = box.bottom() + inset;
        if (client.producer != nullptr) {
            plan.producers.push_back(
                {.producer = client.producer, .box = box, .port = box.height / 2});
        } else {
            plan.groups.back().consumers.push_back({client.consumer, box});
        }
    }
}

double Wing::place(Plan& plan, std::vector<PlacedBoard>& boards, Box column) {
    if (blocks_.empty()) return column.y;
    column.height = std::max(column.height, height_);
    std::vector<Wish> wishes;
    for (const Block& block : blocks_)
        wishes.push_back(
            {wishes.size(), level_of(block, plan, column) - block.height / 2, block.height});
    grant(wishes, column);
    for (const Wish& wish : wishes) {
        Block& block = blocks_[wish.index];
        block.box = {column.x, wish.top, column.width, block.height};
        place_clients(block, plan);
        if (block.kind == Block::Kind::board) {
            const double height = block.face.size().height;
            boards.push_back({block.board,
                              block.face,
                              {column.x,
                               block.is_above ? wish.top : block.box.bottom() - height,
                               column.width,
                               height}});
        }
        if (block.kind != Block::Kind::controller) continue;
        plan.quorum.box = block.box;
        for (const StageVoter& voter : script_.model.voters)
            plan.quorum.voters.push_back({&voter});
    }
    return column.bottom();
}

void Wing::draw_client(const Canvas& canvas, const Client& client) const {
    const StageNode& node = *client.portrait.node;
    const Box box = find_anchor(canvas.anchors, node.id)->box;
    const std::size_t first = canvas.drawn_count();
    canvas.draw_node_card(node, box, false, 14);
    canvas.scene.add(client.face, box.top_left());
    canvas.add_node(node, box, spoken(client.face));
    canvas.fade_in(first, node.name);
}

void Wing::draw(const Canvas& canvas) const {
    for (const Block& block : blocks_) {
        if (block.kind == Block::Kind::clock)
            add_sketch(canvas.surface, "clock", block.face, block.box.top_left());
        if (block.kind == Block::Kind::group) draw_group_frame(canvas, *block.group, block.face);
        for (const Client& client : block.clients)
            draw_client(canvas, client);
        if (block.kind == Block::Kind::client && block.group != nullptr &&
            canvas.is_highlighted("group:" + block.group->name))
            draw_highlight_ring(canvas.scene, block.box, 14);
    }
}

}  // namespace glasslog::gui::staging::story
