#include "sim/host/files.hpp"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <dirent.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace glasslog::sim::host {

struct stat File::facts() const {
    return Inode{.mode = 0600, .number = 1}.facts();
}

void ByteQueue::push(std::string_view bytes) {
    if (!bytes.empty()) writes_.emplace_back(bytes);
    size_ += bytes.size();
}

std::string ByteQueue::take(std::size_t max, bool is_peek, bool is_packet) {
    std::string taken;
    for (const std::string& write : writes_) {
        taken.append(write, 0, max - taken.size());
        if (is_packet || taken.size() == max) break;
    }
    if (is_peek || writes_.empty()) return taken;
    for (std::size_t left = is_packet ? writes_.front().size() : taken.size(); left > 0;) {
        const std::size_t count = std::min(left, writes_.front().size());
        if (writes_.front().erase(0, count).empty()) writes_.pop_front();
        left -= count;
        size_ -= count;
    }
    return taken;
}

// --- files and directories

InodeFile::InodeFile(InodePtr inode, const Surroundings& around)
    : inode_(std::move(inode)), around_(around), text_(inode_->text) {}

OrErrno<void> InodeFile::open() {
    const bool writes = (flags & O_ACCMODE) != O_RDONLY;
    if ((flags & O_PATH) != 0 || inode_->device != Device::none) return {};
    if (inode_->is_link()) return fail(ELOOP);
    if (inode_->is_directory()) {
        const bool is_closed = !inode_->real_path.empty() &&
                               ::access(inode_->real_path.c_str(), R_OK) != 0 && errno == EACCES;
        return writes ? fail(EISDIR) : is_closed ? fail(EACCES) : OrErrno<void>();
    }
    if (!S_ISREG(inode_->mode)) return fail(ENXIO);
    if (writes && (!text_.empty() || (inode_->mode & 0222) == 0) && (flags & O_CREAT) == 0)
        return fail(EACCES);
    if (!text_.empty()) return writes ? fail(EACCES) : OrErrno<void>();
    if (writes || inode_->real_path.empty()) {
        TRY(around_.files.make_writable(*inode_, (flags & O_TRUNC) != 0));
        return writes && (flags & O_TRUNC) != 0 ? resize(0) : OrErrno<void>();
    }
    real_ = os::Descriptor(::open(inode_->real_path.c_str(), O_RDONLY | O_CLOEXEC));
    return real_ ? OrErrno<void>() : fail(errno);
}

std::size_t InodeFile::available() const {
    return std::size_t(
        std::max<std::int64_t>(std::max(inode_->size, std::ssize(text_)) - position, 0));
}

OrErrno<std::string> InodeFile::read(std::size_t max, bool /*is_peek*/) {
    if ((flags & O_ACCMODE) == O_WRONLY || (flags & O_PATH) != 0) return fail(EBADF);
    if (inode_->is_directory()) return fail(EISDIR);
    if (inode_->device == Device::zero) return std::string(max, '\0');
    if (inode_->device == Device::random) return around_.random_bytes(max);
    std::string bytes(std::min(max, available()), '\0');
    if (bytes.empty()) return bytes;
    if (text_.empty()) {
        const int source = inode_->content ? inode_->content.get() : real_.get();
        const ssize_t count = ::pread(source, bytes.data(), bytes.size(), position);
        if (count < 0) return fail(errno);
        bytes.resize(std::size_t(count));
    } else {
        text_.copy(bytes.data(), bytes.size(), std::size_t(position));
    }
    position += std::ssize(bytes);
    return bytes;
}

Result InodeFile::write(std::string_view bytes) {
    if ((flags & O_ACCMODE) == O_RDONLY || (flags & O_PATH) != 0) return fail(EBADF);
    if (inode_->device != Device::none || bytes.empty()) return bytes.size();
    if ((flags & O_APPEND) != 0) position = inode_->size;
    if (position > INT64_MAX - std::ssize(bytes)) return fail(EFBIG);
    const std::int64_t end = position + std::ssize(bytes);
    TRY(around_.files.check_room(std::ssize(bytes)));
    if (::pwrite(inode_->content.get(), bytes.data(), bytes.size(), position) != std::ssize(bytes))
        return fail(ENOSPC);
    around_.files.recount(*inode_);
    position = end;
    inode_->size = std::max(inode_->size, end);
    inode_->modified_at = around_.wall_time();
    return bytes.size();
}

// A file that grows in this way is sparse, and takes no memory.
OrErrno<void> InodeFile::resize(std::int64_t size) {
    if (!inode_->content || (flags & O_ACCMODE) == O_RDONLY) return fail(EINVAL);
    if (::ftruncate(inode_->content.get(), size) != 0) return fail(errno);
    around_.files.recount(*inode_);
    inode_->size = size;
    inode_->modified_at = around_.wall_time();
    return {};
}

OrErrno<std::string> InodeFile::read_entries(std::size_t max) {
    if (!inode_->is_directory()) return fail(ENOTDIR);
    if (position == 0) {
        entries_ = FileSystem::list(inode_);
        const InodePtr parent = inode_->parent.lock();
        entries_.insert(entries_.begin(), {{".", inode_}, {"..", parent ? parent : inode_}});
    }
    std::string bytes;
    for (; position < std::ssize(entries_); ++position) {
        const auto& [name, inode] = entries_[std::size_t(position)];
        const std::size_t size = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
        if (bytes.size() + size > max)
            return bytes.empty() ? fail(EINVAL) : OrErrno<std::string>(bytes);
        const dirent64 head{inode->number,
                            position + 1,
                            static_cast<unsigned short>(size),
                            static_cast<unsigned char>(IFTODT(inode->mode))};
        std::string entry = bytes_of(head).substr(0, offsetof(dirent64, d_name)) + name;
        entry.resize(size);
        bytes += entry;
    }
    return bytes;
}

// With the number of a pseudo-terminal, glibc writes each line at once, so that a crash loses none.
// It is no terminal for isatty(3), so programs print neither colours nor progress bars.
struct stat Output::facts() const {
    struct stat facts = File::facts();
    facts.st_mode |= S_IFCHR;
    facts.st_rdev = makedev(136, 0);
    return facts;
}

Result Output::write(std::string_view bytes) {
    take_(bytes);
    return bytes.size();
}

// --- pipes

struct stat Stream::facts() const {
    struct stat facts = File::facts();
    facts.st_mode |= domain == 0 ? S_IFIFO : S_IFSOCK;
    return facts;
}

std::array<std::shared_ptr<PipeEnd>, 2> PipeEnd::make_pair(int socket_type) {
    const std::array ends{std::make_shared<PipeEnd>(), std::make_shared<PipeEnd>()};
    ends[0]->edge_count_ = ends[1]->edge_count_ = std::make_shared<std::uint64_t>(1);
    ends[0]->in_ = ends[1]->out_ = std::make_shared<Direction>();
    if (socket_type == 0) {
        ends[0]->flags = O_RDONLY;
        ends[1]->flags = O_WRONLY;
        return ends;
    }
    ends[1]->in_ = ends[0]->out_ = std::make_shared<Direction>();
    ends[0]->domain = ends[1]->domain = AF_UNIX;
    ends[0]->type = ends[1]->type = socket_type;
    return ends;
}

PipeEnd::~PipeEnd() {
    ignore(PipeEnd::shut_down(SHUT_RDWR), "a pipe is always connected");
}

OrErrno<void> PipeEnd::shut_down(int how) {
    if (in_ && how != SHUT_WR) in_->is_closed = true;
    if (out_ && how != SHUT_RD) out_->is_closed = true;
    ++*edge_count_;
    return {};
}

unsigned PipeEnd::events() {
    unsigned events = available() > 0 ? EPOLLIN : 0U;
    if (out_ && (out_->is_closed || out_->bytes.size() < buffer_bytes_max)) events |= EPOLLOUT;
    if (!in_) return events | (out_->is_closed ? EPOLLERR : 0U);
    if (!in_->is_closed) return events;
    if (!out_) return events | EPOLLHUP;
    return events | EPOLLIN | EPOLLRDHUP | (out_->is_closed ? EPOLLHUP : 0U);
}

OrErrno<std::string> PipeEnd::read(std::size_t max, bool is_peek) {
    if (!in_) return fail(EBADF);
    if (available() == 0 && !in_->is_closed) return fail(EAGAIN);
    if (available() >= buffer_bytes_max) ++*edge_count_;
    return in_->bytes.take(max, is_peek, type == SOCK_DGRAM || type == SOCK_SEQPACKET);
}

Result PipeEnd::write(std::string_view bytes) {
    if (!out_) return fail(EBADF);
    if (out_->is_closed) return fail(EPIPE);
    if (out_->bytes.size() >= buffer_bytes_max) return fail(EAGAIN);
    out_->bytes.push(bytes);
    ++*edge_count_;
    return bytes.size();
}

// --- counters and timers

OrErrno<std::string> Counter::read(std::size_t max, bool /*is_peek*/) {
    if (max < sizeof count_) return fail(EINVAL);
    if (count_ == 0) return fail(EAGAIN);
    const std::uint64_t taken = is_semaphore_ ? 1 : count_;
    count_ -= taken;
    return bytes_of(taken);
}

Result Counter::write(std::string_view bytes) {
    std::uint64_t added = 0;
    if (bytes.size() < sizeof added) return fail(EINVAL);
    std::memcpy(&added, bytes.data(), sizeof added);
    if (added >= UINT64_MAX - count_) return fail(EAGAIN);
    count_ += added;
    ++edge_count_;
    return sizeof added;
}

std::uint64_t Alarm::expire(Nanoseconds now) {
    if (now < due) return 0;
    const std::int64_t count = interval == 0 ? 1 : (now - due) / interval + 1;
    due = interval == 0 ? never : due + count * interval;
    return std::uint64_t(count);
}

void TimerFile::advance_to(Nanoseconds now) {
    const std::uint64_t expirations = alarm.expire(now);
    count += expirations;
    edge_count_ += expirations;
}

OrErrno<std::string> TimerFile::read(std::size_t max, bool /*is_peek*/) {
    if (max < sizeof count) return fail(EINVAL);
    if (count == 0) return fail(EAGAIN);
    return bytes_of(std::exchange(count, 0));
}

// --- epoll

std::uint64_t Epoll::edge_count() {
    std::uint64_t sum = 1;
    for (const auto& [descriptor, entry] : entries_) {
        if (const auto file = entry.file.lock()) sum += file->edge_count();
    }
    return sum;
}

bool Epoll::reaches(const File& file) const {
    return &file == this || std::ranges::any_of(entries_, [&file](const auto& entry) {
        const auto inner = std::dynamic_pointer_cast<Epoll>(entry.second.file.lock());
        return inner && inner->reaches(file);
    });
}

OrErrno<void> Epoll::change(int operation,
                            int descriptor,
                            const std::shared_ptr<File>& file,
                            epoll_event wanted) {
    if (file->is_always_ready()) return fail(EPERM);
    const auto* const inner = dynamic_cast<const Epoll*>(file.get());
    if (inner != nullptr && inner->reaches(*this)) return fail(ELOOP);
    const auto found = entries_.find(descriptor);
    const bool is_known = found != entries_.end() && found->second.file.lock() == file;
    if (is_known == (operation == EPOLL_CTL_ADD)) return fail(is_known ? EEXIST : ENOENT);
    if (operation == EPOLL_CTL_DEL) {
        entries_.erase(found);
    } else {
        entries_[descriptor] = {file, wanted};
    }
    return {};
}

std::vector<epoll_event> Epoll::collect(std::size_t max, bool is_taking) {
    std::vector<epoll_event> ready;
    auto at = entries_.upper_bound(last_reported_);
    for (std::size_t left = entries_.size(); left > 0; --left, ++at) {
        if (at == entries_.end()) at = entries_.begin();
        auto& [descriptor, entry] = *at;
        const auto file = entry.file.lock();
        if (!file || !entry.is_armed || ready.size() == max) continue;
        const unsigned wanted = entry.wanted.events;
        const unsigned present = file->events() & (wanted | EPOLLERR | EPOLLHUP);
        if (present == 0) continue;
        if ((wanted & EPOLLET) != 0 && entry.reported_edge_count == file->edge_count()) continue;
        ready.push_back({present, entry.wanted.data});
        if (!is_taking) continue;
        if (ready.size() == max) last_reported_ = descriptor;
        entry.reported_edge_count = file->edge_count();
        entry.is_armed = (wanted & EPOLLONESHOT) == 0;
    }
    return ready;
}

}  // namespace glasslog::sim::host
