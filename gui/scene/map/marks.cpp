#include "gui/scene/map/marks.hpp"

#include "core/protocol/api_list.hpp"
#include "core/zookeeper/wire/types.hpp"
#include "gui/model/text/sentences.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double legend_line_height = 17;
constexpr double legend_gap = 14;  // between two parts

void add_envelope(Scene& scene, Box box, const std::string& id) {
    scene.rectangle(box, Look::framed(Color::ink, 1.4, Color::halo), id);
    scene.line(box.top_left(), box.center(), Look::stroke(Color::ink));
    scene.line(box.center(), box.top_right(), Look::stroke(Color::ink));
}

}  // namespace

Family family_of(std::int16_t api_key, bool is_of_client) {
    if (api_key == zookeeper::api_key_base) return Family::watch;
    if (is_of_zookeeper(api_key)) return Family::zookeeper;
    using protocol::ApiKey;
    const auto api = static_cast<ApiKey>(api_key);
    const auto is_one_of = [api](std::initializer_list<ApiKey> keys) {
        return std::ranges::count(keys, api) > 0;
    };
    if (is_one_of({protocol::ProduceRequest::key, protocol::InitProducerIdRequest::key}))
        return Family::produce;
    if (is_one_of({protocol::FetchRequest::key, protocol::ListOffsetsRequest::key}))
        return is_of_client ? Family::consume : Family::replicate;
    if (api == protocol::ShareFetchRequest::key) return Family::consume;
    if (is_one_of({protocol::JoinGroupRequest::key,
                   protocol::SyncGroupRequest::key,
                   protocol::HeartbeatRequest::key,
                   protocol::LeaveGroupRequest::key,
                   protocol::ConsumerGroupHeartbeatRequest::key,
                   protocol::ShareGroupHeartbeatRequest::key,
                   protocol::ShareAcknowledgeRequest::key,
                   protocol::StreamsGroupHeartbeatRequest::key,
                   protocol::OffsetCommitRequest::key,
                   protocol::OffsetFetchRequest::key}))
        return Family::group;
    if (is_one_of({protocol::AddPartitionsToTxnRequest::key,
                   protocol::AddOffsetsToTxnRequest::key,
                   protocol::TxnOffsetCommitRequest::key,
                   protocol::EndTxnRequest::key,
                   protocol::WriteTxnMarkersRequest::key}))
        return Family::transaction;
    const bool is_quorum = is_one_of({protocol::VoteRequest::key,
                                      protocol::BeginQuorumEpochRequest::key,
                                      protocol::EndQuorumEpochRequest::key,
                                      protocol::FetchSnapshotRequest::key});
    return is_quorum ? Family::quorum : Family::other;
}

Color family_color(Family family) {
    const Color colors[] = {Color::produce,
                            Color::consume,
                            Color::cure,
                            Color::quorum,
                            Color::secondary,
                            Color::ink,
                            Color::produce,
                            Color::quorum,
                            Color::ink};
    return colors[int(family)];
}

void add_mark(Scene& scene, Family family, Point at, bool is_hollow, const std::string& id) {
    const Color color = family_color(family);
    const Color line = family == Family::consume && !is_hollow ? Color::ink : color;
    const Look look = Look::framed(line, is_hollow ? 2.4 : 1, is_hollow ? Color::paper : color);
    const double r = sizes::mark_radius;
    const Box box(at.x - r, at.y - r, 2 * r, 2 * r);
    if (family == Family::produce) return scene.ellipse(box, look, id);
    if (family == Family::consume) return scene.rectangle(box.adjusted(1, 1, -1, -1), look, id);
    if (family == Family::zookeeper) return scene.polygon(octagon(box), look, id);
    if (family == Family::watch) return add_envelope(scene, box.adjusted(-2, 1, 2, -1), id);
    const Point x(r + 2, 0);
    const Point y(0, r + 2);
    if (family == Family::quorum)
        return scene.polygon(Polygon({at - y, at + x, at + y, at - x}), look, id);
    if (family == Family::group) return scene.polygon(hexagon(box.adjusted(-2, 0, 2, 0)), look, id);
    if (family == Family::replicate)
        return scene.polygon(Polygon({at - y, at + x + y * 0.7, at - x + y * 0.7}), look, id);
    if (family == Family::transaction)
        return scene.polygon(Polygon({at + y, at + x - y * 0.7, at - x - y * 0.7}), look, id);
    scene.polygon(Polygon({at - y,
                           at + x * 0.95 - y * 0.3,
                           at + x * 0.6 + y * 0.8,
                           at - x * 0.6 + y * 0.8,
                           at - x * 0.95 - y * 0.3}),
                  look,
                  id);
}

Point Legend::add(double mark_width, const std::string& text) {
    const Letters letters = Letters::small(Color::ink);
    const double width = mark_width + letters.width(text);
    if (at_.x > left_ && at_.x + width > scene_.size().width - 4)
        at_ = {left_, at_.y + legend_line_height};
    const Point mark = at_;
    scene_.text_at(at_ + Point(mark_width, 0), text, letters);
    at_.x += width + legend_gap;
    return mark;
}

}  // namespace glasslog::gui
