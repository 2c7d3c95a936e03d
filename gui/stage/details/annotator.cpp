#include "gui/stage/details/annotator.hpp"

#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {

std::vector<std::unique_ptr<Annotator>> annotators_of(const StageDetails& details) {
    using enum StageDetail;
    std::vector<std::unique_ptr<Annotator>> annotators;
    const auto add = [&](std::unique_ptr<Annotator> (*make)(), const StageDetails& drawn) {
        if (std::ranges::find_first_of(details, drawn) != details.end())
            annotators.push_back(make());
    };
    add(make_hashes, {hashes});
    add(make_progress, {progress});
    add(make_segments, {segments});
    add(make_disk, {disk});
    add(make_handover, {confirmations});
    add(make_watermark, {watermark});
    add(make_sequences, {sequences});
    add(make_store, {store});
    add(make_transactions, {transactions});
    add(make_locks, {locks});
    add(make_tables, {tables});
    add(make_schemas, {schemas});
    add(make_wire, {wire});
    add(make_access, {logins, acls});
    add(make_quorum, {quorum});
    add(make_zookeeper, {znodes});
    return annotators;
}

}  // namespace glasslog::gui::pace
