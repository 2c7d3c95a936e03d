#include "gui/controls/widgets.hpp"
#include "gui/model/zookeeper/failovers.hpp"
#include "gui/stage/layout/coordination/coordination.hpp"
#include "gui/stage/layout/drawing/lettering.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace glasslog::gui::staging {
namespace {

// The seconds that Apache Kafka has needed in its two modes.
struct FailoverPair {
    double zookeeper = 0;
    double kraft = 0;
};

std::map<std::int64_t, FailoverPair> failovers_by_partitions() {
    std::map<std::int64_t, FailoverPair> pairs;
    for (const Failover& one : measured_failovers()) {
        if (one.system == "apache-zookeeper") pairs[one.partitions].zookeeper = one.work_seconds;
        if (one.system == "apache-kraft") pairs[one.partitions].kraft = one.work_seconds;
    }
    return pairs;
}

std::string failover_note(const Translator& tr) {
    const auto [least, most] =
        std::ranges::minmax(measured_failovers(), {}, &Failover::wait_seconds);
    return tr("Measured with Apache Kafka 3.9. The timeouts before this add %1 to %2 s.",
              std::lround(least.wait_seconds),
              std::lround(most.wait_seconds));
}

// Returns the label of the bar.
std::string draw_failover_bar(
    Surface& surface, Box bar, Color color, const std::string& mode, double seconds) {
    const std::string time = surface.tr.decimal(fmt::format("{:.1f} s", seconds));
    const int pixels = bar.height < 26 ? 15 : 19;
    draw_tile(surface.scene, bar, color, TileStyle::solid);
    draw_runs(
        surface.scene,
        {bar.right() + 10, bar.center().y},
        {{time, {Color::text, pixels, Weight::bold}}, {"  " + mode, {Color::text_soft, pixels}}});
    return mode + " " + time;
}

}  // namespace

double lay_out_failover_chart(Surface& surface, Box room) {
    const Translator& tr = surface.tr;
    const bool is_narrow = room.width < 700;
    const double margin = is_narrow ? 12 : 28;
    room.height = std::max(room.height, is_narrow ? 500.0 : 400.0);
    const Box card = room.adjusted(margin, 12, -margin, -16);
    draw_card(surface.scene, card, Color::edge, 1, 16);
    Box line = card.adjusted(margin, 18, -margin, 0);
    line.y =
        add_paragraph(surface,
                      "failover/title",
                      line,
                      tr("The controller crashes. How long until all partitions have a leader?"),
                      is_narrow ? type::title : type::heading);
    line.y = add_paragraph(surface, "failover/note", line, failover_note(tr), type::soft) + 16;

    const std::map<std::int64_t, FailoverPair> pairs = failovers_by_partitions();
    double longest = 1;
    for (const auto& [partitions, pair] : pairs)
        longest = std::max({longest, pair.zookeeper, pair.kraft});
    line.height = (card.bottom() - line.y) / double(pairs.size());
    for (const auto& [partitions, pair] : pairs) {
        const Box bars =
            is_narrow ? line.adjusted(0, 24, -150, -10) : line.adjusted(200, 0, -190, -20);
        const std::string size = tr(plural("%1 partition", "%1 partitions", partitions));
        draw_text(surface.scene,
                  {line.x, bars.center().y - (is_narrow ? 42 : 0)},
                  size,
                  type::title);
        const double height = std::min(bars.height / 2 - 2, is_narrow ? 24.0 : 40.0);
        const Box upper{bars.x,
                        bars.center().y - 2 - height,
                        bars.width * pair.zookeeper / longest,
                        height};
        const Box lower{bars.x, bars.center().y + 2, bars.width * pair.kraft / longest, height};
        const std::string before =
            draw_failover_bar(surface, upper, Color::key_0, "ZooKeeper", pair.zookeeper);
        const std::string after =
            draw_failover_bar(surface, lower, Color::accent, "KRaft", pair.kraft);
        describe(surface,
                 fmt::format("failover/{}", partitions),
                 line,
                 join({size, before, after}, ", "));
        line.y += line.height;
    }
    return room.bottom();
}

}  // namespace glasslog::gui::staging
