#include "gui/scene/marks.hpp"

#include "core/protocol/api_list.hpp"
#include "gui/scene/theme.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr qreal line_height = 19;
constexpr qreal gap = 16;  // between two parts

}  // namespace

Family family_of(std::int16_t api_key, bool is_of_client) {
    using protocol::ApiKey;
    const auto api = static_cast<ApiKey>(api_key);
    const auto is_one_of = [api](std::initializer_list<ApiKey> keys) {
        return std::ranges::count(keys, api) > 0;
    };
    if (is_one_of({protocol::ProduceRequest::key, protocol::InitProducerIdRequest::key}))
        return Family::produce;
    if (is_one_of({protocol::FetchRequest::key, protocol::ListOffsetsRequest::key}))
        return is_of_client ? Family::consume : Family::replicate;
    if (is_one_of({protocol::JoinGroupRequest::key,
                   protocol::SyncGroupRequest::key,
                   protocol::HeartbeatRequest::key,
                   protocol::LeaveGroupRequest::key,
                   protocol::ConsumerGroupHeartbeatRequest::key,
                   protocol::OffsetCommitRequest::key,
                   protocol::OffsetFetchRequest::key}))
        return Family::group;
    const bool is_quorum = is_one_of({protocol::VoteRequest::key,
                                      protocol::BeginQuorumEpochRequest::key,
                                      protocol::EndQuorumEpochRequest::key,
                                      protocol::FetchSnapshotRequest::key});
    return is_quorum ? Family::quorum : Family::other;
}

void add_mark(Scene& scene, Family family, QPointF at, bool is_hollow, const QString& id) {
    const QColor colors[] =
        {theme::produce, theme::consume, theme::cure, theme::quorum, theme::secondary, theme::ink};
    const QColor color = colors[int(family)];
    const QColor line = family == Family::consume && !is_hollow ? theme::ink : color;
    const Look look = Look::framed(line, is_hollow ? 2.4 : 1, is_hollow ? theme::paper : color);
    const qreal r = theme::mark_radius;
    const QRectF box(at.x() - r, at.y() - r, 2 * r, 2 * r);
    if (family == Family::produce) return scene.ellipse(box, look, id);
    if (family == Family::consume) return scene.rectangle(box.adjusted(1, 1, -1, -1), look, id);
    const QPointF x(r + 2, 0);
    const QPointF y(0, r + 2);
    if (family == Family::quorum)
        return scene.polygon(QPolygonF({at - y, at + x, at + y, at - x}), look, id);
    if (family == Family::group) {
        const QPointF up = x / 2 - y * 0.87;
        const QPointF down = x / 2 + y * 0.87;
        return scene.polygon(QPolygonF({at + up, at + x, at + down, at - up, at - x, at - down}),
                             look,
                             id);
    }
    if (family == Family::replicate)
        return scene.polygon(QPolygonF({at - y, at + x + y * 0.7, at - x + y * 0.7}), look, id);
    scene.polygon(QPolygonF({at - y,
                             at + x * 0.95 - y * 0.3,
                             at + x * 0.6 + y * 0.8,
                             at - x * 0.6 + y * 0.8,
                             at - x * 0.95 - y * 0.3}),
                  look,
                  id);
}

QPointF Legend::add(qreal mark_width, const QString& text) {
    const Letters letters = Letters::small(theme::ink);
    const qreal width = mark_width + letters.width(text);
    if (at_.x() > left_ && at_.x() + width > scene_.size().width() - 4)
        at_ = {left_, at_.y() + line_height};
    const QPointF mark = at_;
    scene_.text_at(at_ + QPointF(mark_width, 0), text, letters);
    at_.rx() += width + gap;
    return mark;
}

}  // namespace glasslog::gui
