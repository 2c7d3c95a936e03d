#include "core/os/disk/file_table.hpp"

#include "core/os/disk/disk_lane.hpp"
#include "core/os/io_error.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

// Linux writes a dirty file back after 30 s, so a later sync has little left to do.
constexpr std::uint64_t dirty_period_count = 7;

}  // namespace

FileNode::~FileNode() {
    table_.forget(*this);
}

Expected<std::shared_ptr<FileNode>, IoError> FileTable::adopt(const std::string& path,
                                                              Descriptor descriptor,
                                                              Access access) {
    const std::optional<FileStatus> status = status_of(descriptor);
    if (!status) return Unexpected{io_error(errno, path, "open")};
    if (!status->is_regular) return Unexpected{io_error(EISDIR, path, "open as a file")};
    const FileIdentity identity = status->identity;
    std::shared_ptr<FileNode> node = nodes_[identity].lock();
    if (node == nullptr) {
        node = std::make_shared<FileNode>(*this, identity);
        node->path = path;
        node->size = status->size;
        node->readable_size = node->size;
        node->writer.file_end = node->size;
        node->is_poisoned = poisoned_.contains(identity);
        nodes_[identity] = node;
        by_path_.emplace(path, identity);
    }
    // A reader's descriptor must not serve a file that also has a writer, whose appends would fail.
    const bool is_needed = access == Access::appending
                               ? node->descriptor_ == nullptr || !node->is_writable_
                               : node->descriptor_ == nullptr && !node->is_writable_;
    if (access == Access::appending) node->is_writable_ = true;
    if (is_needed) set_descriptor(*node, std::make_shared<FileHandle>(std::move(descriptor)));
    return node;
}

Expected<std::shared_ptr<FileHandle>, IoError> FileTable::descriptor(FileNode& node) {
    // Another thread may have taken the spare descriptor. This attempt can close other files.
    if (node.descriptor_ != nullptr && node.descriptor_->has_failed()) close(node);
    if (node.descriptor_ != nullptr) {
        touch(node);
        return node.descriptor_;
    }
    set_descriptor(node, TRY(reopen(node)));
    return node.descriptor_;
}

// Only the reactor can close other files, so it opens this one itself while descriptors are scarce.
Expected<std::shared_ptr<FileHandle>, IoError> FileTable::reopen(const FileNode& node) {
    const KnownFile file{node.path, node.is_writable_ ? O_RDWR : O_RDONLY, node.identity_};
    if (node.was_idle_) {
        if (Descriptor cached = node.lane->open_cached(file.path, file.flags))
            return std::make_shared<FileHandle>(TRY(file.confirm(std::move(cached))));
        if (Descriptor spare{::open("/", O_PATH | O_CLOEXEC)})
            return std::make_shared<FileHandle>(file, std::move(spare));
    }
    Expected<Descriptor, IoError> again = file.reopen();
    while (!again && is_out_of_descriptors(again.error().errno_value) && release_some())
        again = file.reopen();
    return std::make_shared<FileHandle>(TRY(std::move(again)));
}

std::vector<std::weak_ptr<FileNode>> FileTable::begin_period() {
    std::vector<std::weak_ptr<FileNode>> idle;
    ++period_;
    for (const FileNode* const node : recent_) {
        if (is_idle(*node)) idle.push_back(nodes_.at(node->identity_));
    }
    for (const FileIdentity& identity : anchored_) {
        const std::weak_ptr<FileNode>& node = nodes_.at(identity);
        if (is_idle(*node.lock())) idle.push_back(node);
    }
    return idle;
}

// A descriptor keeps the inode from being reused, so a file without a time of birth keeps it.
bool FileTable::is_idle(const FileNode& node) const {
    return period_ - node.used_in_ > (node.is_dirty ? dirty_period_count : 1) &&
           (can_close(node) || (node.anchor_ && node.is_dirty)) && node.writing_count == 0 &&
           !node.is_syncing && !node.is_poisoned && node.identity_.born_ns != 0;
}

// A rename must find a pending handle, and open it first. The operation that waits with that handle
// would otherwise look for the old path.
bool FileTable::can_close(const FileNode& node) {
    return node.descriptor_ != nullptr && node.pins_ == 0 && !node.descriptor_->is_pending();
}

void FileTable::close(FileNode& node) {
    recent_.erase(node.recency_);
    node.descriptor_.reset();
}

void FileTable::close_idle(FileNode& node) {
    close(node);
    node.was_idle_ = true;
}

Renamed FileTable::begin_rename(const std::string& from, const std::string& to) {
    Renamed renamed;
    renamed.moving = pin_below(from, renamed);
    renamed.replaced = pin_below(to, renamed);
    return renamed;
}

void FileTable::end_rename(const Renamed& renamed,
                           const std::string& from,
                           const std::string& to,
                           bool has_happened) {
    for (const auto& node : renamed.moving) {
        --node->pins_;
        if (!has_happened) continue;
        // A handle that could not be opened knows only the old path.
        if (node->descriptor_ != nullptr && !node->descriptor_->is_open()) close_idle(*node);
        unlist(*node);
        node->path = to + node->path.substr(from.size());
        by_path_.emplace(node->path, node->identity_);
    }
    for (const auto& node : renamed.replaced) {
        if (!has_happened) --node->pins_;
    }
}

Renamed FileTable::begin_remove(const std::string& path) {
    Renamed removed;
    removed.replaced = pin_below(path, removed);
    return removed;
}

void FileTable::end_remove(const Renamed& removed, bool has_happened) {
    end_rename(removed, "", "", has_happened);
}

void FileTable::poison(FileNode& node) {
    node.is_poisoned = true;
    poisoned_.insert(node.identity_);
}

// The file `path`, or the files below this directory.
std::vector<std::shared_ptr<FileNode>> FileTable::pin_below(const std::string& path,
                                                            Renamed& change) {
    std::vector<std::shared_ptr<FileNode>> pinned;
    const auto add = [&](const FileIdentity& identity) {
        if (auto node = nodes_.at(identity).lock()) pinned.push_back(std::move(node));
    };
    const auto [first, last] = by_path_.equal_range(path);
    for (auto at = first; at != last; ++at)
        add(at->second);
    const std::string folder = path + "/";
    for (auto at = by_path_.lower_bound(folder);
         at != by_path_.end() && at->first.starts_with(folder);
         ++at)
        add(at->second);
    for (const auto& node : pinned) {
        ++node->pins_;
        // If it cannot be opened now, its next use fails.
        const auto handle = descriptor(*node);
        if (handle && !(*handle)->is_open()) change.handles.push_back(*handle);
    }
    return pinned;
}

void FileTable::set_descriptor(FileNode& node, std::shared_ptr<FileHandle> descriptor) {
    const bool is_listed = node.descriptor_ != nullptr;
    node.descriptor_ = std::move(descriptor);
    drop_anchor(node);
    node.was_idle_ = false;
    node.used_in_ = period_;
    if (is_listed) return touch(node);
    recent_.push_front(&node);
    node.recency_ = recent_.begin();
    while (recent_.size() > descriptors_max_) {
        if (!close_oldest()) return;
    }
}

void FileTable::touch(FileNode& node) {
    node.used_in_ = period_;
    recent_.splice(recent_.begin(), recent_, node.recency_);
}

bool FileTable::release_some() {
    constexpr int count_max = 8;
    int count = 0;
    while (count < count_max && close_oldest())
        ++count;
    return count > 0;
}

bool FileTable::close_oldest() {
    for (auto at = recent_.rbegin(); at != recent_.rend(); ++at) {
        FileNode& node = **at;
        if (!can_close(node) || &node == recent_.front() || !try_keep_errors(node)) continue;
        close(node);
        return true;
    }
    return false;
}

// Linux can forget a failed write-back once nothing refers to the file. A later sync would then
// succeed, and confirm records that are not on the disk. The sync here blocks the reactor, so it is
// the last resort. It cannot cover a write that waits, whose file must keep its descriptor. The
// tests `ADirtyFile…` check each way.
bool FileTable::try_keep_errors(FileNode& node) {
    if (!node.descriptor_->is_open() || (!node.is_dirty && node.writing_count == 0)) return true;
    if (anchored_.size() < anchors_max_) node.anchor_ = FileAnchor(node.descriptor_->get());
    if (node.anchor_) {
        anchored_.insert(node.identity_);
        return true;
    }
    if (node.writing_count > 0) return false;
    if (::fdatasync(node.descriptor_->get()) != 0) {
        node.lane->note_background_error(sync_error(errno, node.path));
        poison(node);
    }
    node.is_dirty = false;
    return true;
}

void FileTable::drop_anchor(FileNode& node) {
    if (std::exchange(node.anchor_, {})) anchored_.erase(node.identity_);
}

void FileTable::forget(FileNode& node) {
    drop_anchor(node);
    if (node.descriptor_ != nullptr) recent_.erase(node.recency_);
    // Closing a file that was removed frees its blocks, which waits for the disk.
    if (node.pins_ > 0 && node.descriptor_ != nullptr)
        node.lane->workers().submit([closed = std::move(node.descriptor_)] {});
    unlist(node);
    nodes_.erase(node.identity_);
}

void FileTable::unlist(const FileNode& node) {
    const auto [first, last] = by_path_.equal_range(node.path);
    const auto at = std::find_if(first, last, [&](const auto& listed) {
        return listed.second == node.identity_;
    });
    if (at != last) by_path_.erase(at);
}

}  // namespace glasslog::os
