#include "gui/model/zookeeper/tree_rows.hpp"

#include "core/base/text/parse.hpp"
#include "gui/model/partitions.hpp"

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>

namespace glasslog::gui {
namespace {

using trace::ZnodePicture;

constexpr std::size_t shown_children_max = 8;  // for a znode that is not opened
constexpr std::size_t searched_children_max = 256;

// Adds paths to the chosen ones, as long as their rows fit.
class RowChooser {
public:
    RowChooser(const trace::ZookeeperPicture& picture, const TreeWish& wish)
        : picture_(picture), wish_(wish) {}

    TreeRows choose();

private:
    using Paths = std::vector<std::string>;

    std::optional<std::string> kafka_root() const;
    const trace::DeletedZnodePicture* recently_deleted(const std::string& path) const;
    Paths children_of(const std::string& path, std::size_t count_max) const;
    bool add(const std::string& path);
    void add_children(const std::string& path, std::size_t count_max);
    void add_ephemerals(const std::string& path);
    void add_depth_first(const std::string& path);
    void add_by_level(const std::string& path);
    bool has_own_row(const std::string& path) const;
    std::size_t list(const std::string& path, TreeRow place, std::vector<TreeRow>& rows) const;

    const trace::ZookeeperPicture& picture_;
    const TreeWish& wish_;
    std::map<std::string, std::set<std::string>> chosen_{{"", {}}};  // with their children
    std::size_t row_count_ = 0;
};

std::string parent_of(const std::string& path) {
    return path.substr(0, path.rfind('/'));
}

// Sequential znodes are listed in the order of their creation, which is that of a lock's queue.
// Empty for other znodes.
std::optional<std::int64_t> sequence_number_in(const std::string& path) {
    constexpr std::size_t digit_count = 10;
    if (path.size() < digit_count) return std::nullopt;
    return parse_digits<std::int64_t>(std::string_view(path).substr(path.size() - digit_count));
}

// Returns the chroot, which is "" if Kafka's znodes are at the root.
std::optional<std::string> RowChooser::kafka_root() const {
    if (picture_.root->find("/brokers/ids") != nullptr) return "";
    for (const std::string& path : children_of("", searched_children_max)) {
        if (picture_.root->find(path + "/brokers/ids") != nullptr) return path;
    }
    return std::nullopt;
}

const trace::DeletedZnodePicture* RowChooser::recently_deleted(const std::string& path) const {
    const auto& deleted = *picture_.deleted;
    const auto found = std::ranges::find(deleted, path, &trace::DeletedZnodePicture::path);
    return found != deleted.end() && wish_.time < found->time + ending_shown ? &*found : nullptr;
}

RowChooser::Paths RowChooser::children_of(const std::string& path, std::size_t count_max) const {
    Paths paths;
    const ZnodePicture* const znode = picture_.root->find(path);
    if (znode == nullptr) return paths;
    for (const auto& [name, child] : znode->children) {
        if (paths.size() == searched_children_max) break;
        if (!is_internal_topic(name) || !wish_.is_brief) paths.push_back(path + "/" + name);
    }
    std::ranges::stable_sort(paths, {}, sequence_number_in);
    paths.resize(std::min(paths.size(), count_max));
    return paths;
}

// A parent shares the row of its only chosen child, unless there is something to show about it.
bool RowChooser::has_own_row(const std::string& path) const {
    const ZnodePicture* const znode = picture_.root->find(path);
    if (chosen_.at(path).size() != 1 || znode == nullptr || znode->children.size() > 1) return true;
    if (path.ends_with("/brokers/ids") || path.ends_with("/brokers/topics")) return true;
    const auto watch = picture_.watches->lower_bound({path, INT64_MIN, {}, no_node});
    const bool is_watched = watch != picture_.watches->end() && watch->first.path == path;
    return !znode->data.empty() || is_watched || std::ranges::count(wish_.opened, path) > 0;
}

// Adds the znode and its parents. Returns false if it does not exist or does not fit.
bool RowChooser::add(const std::string& path) {
    if (chosen_.contains(path)) return true;
    if (row_count_ >= wish_.row_count || !path.starts_with('/')) return false;
    if (picture_.root->find(path) == nullptr && recently_deleted(path) == nullptr) return false;
    auto before = chosen_;
    chosen_[path];
    for (std::string child = path; !child.empty(); child = parent_of(child))
        chosen_[parent_of(child)].insert(child);
    const auto count = std::size_t(std::ranges::count_if(chosen_, [this](const auto& entry) {
        return !entry.first.empty() && has_own_row(entry.first);
    }));
    const bool fits = count <= wish_.row_count;
    if (fits) row_count_ = count;
    if (!fits) chosen_ = std::move(before);
    return fits;
}

void RowChooser::add_children(const std::string& path, std::size_t count_max) {
    for (const std::string& child : children_of(path, count_max))
        add(child);
}

void RowChooser::add_ephemerals(const std::string& path) {
    std::size_t found = 0;
    for (const std::string& child : children_of(path, searched_children_max)) {
        if (row_count_ >= wish_.row_count) return;
        if (picture_.root->find(child)->ephemeral_count == 0) continue;
        if (++found > shown_children_max || !add(child)) return;
        add_ephemerals(child);
    }
}

void RowChooser::add_depth_first(const std::string& path) {
    if (!add(path)) return;
    for (const std::string& child : children_of(path, 3))
        add_depth_first(child);
}

void RowChooser::add_by_level(const std::string& path) {
    for (std::deque<std::string> queue{path}; !queue.empty(); queue.pop_front()) {
        const std::size_t most = queue.front() == path ? wish_.row_count : shown_children_max;
        for (const std::string& child : children_of(queue.front(), most)) {
            if (child != "/zookeeper" && add(child)) queue.push_back(child);
        }
    }
}

// Appends the rows of the children. Returns the number of znodes that these rows do not cover.
std::size_t RowChooser::list(const std::string& path,
                             TreeRow place,
                             std::vector<TreeRow>& rows) const {
    const ZnodePicture* const parent = picture_.root->find(path);
    std::size_t hidden_count = parent == nullptr ? 0 : parent->descendant_count;
    Paths children(chosen_.at(path).begin(), chosen_.at(path).end());
    std::ranges::stable_sort(children, {}, sequence_number_in);
    for (const char* first : {"/brokers", "/controller_epoch", "/controller"}) {
        std::ranges::stable_partition(children, [first](const std::string& child) {
            return child.ends_with(first);
        });
    }
    for (const std::string& child : children) {
        TreeRow row = place;
        row.path = child;
        row.name += child.substr(path.size());
        row.znode = picture_.root->find(child);
        if (row.znode != nullptr) hidden_count -= row.znode->descendant_count + 1;
        if (row.znode == nullptr) row.deleted = recently_deleted(child);
        if (!has_own_row(child)) {
            hidden_count += list(child, row, rows);
            continue;
        }
        const std::size_t index = rows.size();
        rows.push_back(row);
        const std::size_t below = list(child, {.depth = row.depth + 1}, rows);
        rows[index].hidden_count = below;
    }
    return hidden_count;
}

TreeRows RowChooser::choose() {
    const std::optional<std::string> kafka = kafka_root();
    if (kafka) {
        for (const char* path : {"/controller", "/controller_epoch", "/brokers/ids"})
            add(*kafka + path);
        add_children(*kafka + "/brokers/ids", shown_children_max);
    }
    for (const std::string& path : wish_.opened)
        add(path);
    for (const trace::DeletedZnodePicture& deleted : *picture_.deleted) {
        if (deleted.owner != 0 && picture_.root->find(parent_of(deleted.path)) != nullptr)
            add(deleted.path);
    }
    for (const std::string& path : wish_.opened)
        add_by_level(path);
    add_ephemerals("");
    if (kafka && add(*kafka + "/brokers/topics")) {
        for (const std::string& topic : children_of(*kafka + "/brokers/topics", 4)) {
            if (topic.find("/__") == topic.npos) add_depth_first(topic);
        }
    }
    if (!kafka || !wish_.is_brief) add_by_level("");
    TreeRows out;
    out.hidden_count = list("", {}, out.rows);
    return out;
}

}  // namespace

TreeRows choose_rows(const trace::ZookeeperPicture& picture, const TreeWish& wish) {
    return RowChooser(picture, wish).choose();
}

}  // namespace glasslog::gui
