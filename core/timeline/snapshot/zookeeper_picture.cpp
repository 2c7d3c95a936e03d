#include "core/timeline/snapshot/zookeeper_picture.hpp"

#include <algorithm>

namespace glasslog::trace {

std::vector<std::string_view> split_path(std::string_view path) {
    std::vector<std::string_view> names;
    while (!path.empty()) {
        const std::size_t end = std::min(path.find('/'), path.size());
        if (end > 0) names.push_back(path.substr(0, end));
        path.remove_prefix(std::min(end + 1, path.size()));
    }
    return names;
}

const ZnodePicture* ZnodePicture::find(std::string_view path) const {
    const ZnodePicture* znode = this;
    for (const std::string_view name : split_path(path)) {
        const auto child = znode->children.find(name);
        if (child == znode->children.end()) return nullptr;
        znode = &*child->second;
    }
    return znode;
}

const SessionPicture* ZookeeperPicture::session(std::int64_t id) const {
    const auto found = sessions->find(id);
    return found == sessions->end() ? nullptr : &found->second;
}

}  // namespace glasslog::trace
