#pragma once

// Chooses the znodes that fit into a given number of rows.

#include "core/timeline/snapshot/zookeeper_picture.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// How long a deleted znode, and the end of a session, stay in view.
inline constexpr Duration ending_shown = Duration::seconds(2);

// One line of the tree. The pointers are into the picture; a deleted znode has only `deleted`.
struct TreeRow {
    std::string path;
    std::string name;  // with the parents that have no row of their own: "partitions/0/state"
    std::size_t depth = 0;
    const trace::ZnodePicture* znode = nullptr;
    const trace::DeletedZnodePicture* deleted = nullptr;
    std::size_t hidden_count = 0;  // znodes below it that no row shows or counts
};

// The rows in the order of the tree.
struct TreeRows {
    std::vector<TreeRow> rows;
    std::size_t hidden_count = 0;  // as that of a row, for the root
};

// The subtrees of the `opened` paths come first, after Kafka's controller and brokers. With
// `is_brief`, the rest of Kafka's tree shows only the topics of users.
struct TreeWish {
    std::size_t row_count = 0;
    Instant time;
    std::vector<std::string> opened;
    bool is_brief = false;
};

// In this order, as far as there is room: /controller, /controller_epoch, /brokers/ids; the opened
// paths; ephemeral znodes; the topics; then the other znodes, level by level. The cost depends on
// the number of rows, not on the size of the tree.
TreeRows choose_rows(const trace::ZookeeperPicture& picture, const TreeWish& wish);

}  // namespace glasslog::gui
