// A reactor goes on while a write to a file is blocked in the kernel. The payload of the write is
// in memory whose pages the test provides (userfaultfd), so the write waits exactly until then.

#include "core/os/os_node.hpp"
#include "tests/core/os/support.hpp"

#include <array>
#include <cstring>
#include <fcntl.h>
#include <functional>
#include <linux/userfaultfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

// One page without content.
class MissingPage {
public:
    static constexpr std::size_t size = 4096;

    MissingPage() : faults_(static_cast<int>(::syscall(SYS_userfaultfd, O_CLOEXEC | O_NONBLOCK))) {
        void* const mapped =
            ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        page_ = static_cast<std::uint8_t*>(mapped);
        uffdio_api api{.api = UFFD_API, .features = 0, .ioctls = 0};
        uffdio_register range{};
        range.range = {.start = address(), .len = size};
        range.mode = UFFDIO_REGISTER_MODE_MISSING;
        is_usable_ = faults_ && ::ioctl(faults_.get(), UFFDIO_API, &api) == 0 &&
                     ::ioctl(faults_.get(), UFFDIO_REGISTER, &range) == 0;
    }

    ~MissingPage() {
        faults_.close();
        ::munmap(page_, size);
    }

    MissingPage(const MissingPage&) = delete;
    MissingPage& operator=(const MissingPage&) = delete;

    bool is_usable() const { return is_usable_; }

    // A thread that reads them waits for fill(). They are valid as long as this page.
    Bytes bytes() const {
        return Bytes::sharing(std::shared_ptr<std::uint8_t[]>(page_, [](std::uint8_t*) {}),
                              {page_, size});
    }

    // True once after a thread has begun to wait.
    bool is_awaited() const {
        uffd_msg message{};
        return ::read(faults_.get(), &message, sizeof message) == sizeof message;
    }

    void fill(char letter) {
        std::array<char, size> content;
        content.fill(letter);
        uffdio_copy copy{};
        copy.dst = address();
        copy.src = reinterpret_cast<std::uintptr_t>(content.data());  // NOLINT: for the kernel
        copy.len = size;
        ASSERT_EQ(::ioctl(faults_.get(), UFFDIO_COPY, &copy), 0);
    }

private:
    std::uintptr_t address() const {
        return reinterpret_cast<std::uintptr_t>(page_);  // NOLINT: for the kernel
    }

    Descriptor faults_;
    std::uint8_t* page_ = nullptr;
    bool is_usable_ = false;
};

class StallTest : public TemporaryDirectoryTest {
protected:
    void SetUp() override {
        if (!page_.is_usable()) GTEST_SKIP() << "userfaultfd is not permitted";
        for (const char* name : {"stalled", "other"}) {
            auto& file = name == std::string("other") ? other_ : stalled_;
            reactor_.disk.open(name, runtime::OpenMode::create, [&](auto opened) {
                file = *std::move(opened);
            });
        }
        ASSERT_TRUE(node_.run_until([&] { return stalled_ != nullptr && other_ != nullptr; }));
    }

    // Calls `next` in a later task, when the kernel has begun to wait for the page.
    void when_blocked(std::function<void()> next) {
        timer_ = reactor_.executor.at(reactor_.clock.now(), [this, next = std::move(next)] {
            page_.is_awaited() ? next() : when_blocked(next);
        });
    }

    void append(runtime::File& file, Payload payload, const std::string& name) {
        file.append(std::move(payload), [this, name](Expected<void, IoError> result) {
            events_ += name + (result ? " " : " failed ");
            if (events_.ends_with("last ")) node_.stop();
        });
    }

    static Bytes text(const char* content) { return Bytes::copy_of(as_bytes(content)); }

    std::string content(const std::string& name) const {
        return std::string(as_text(read_file(path(name))->view()));
    }

    MissingPage page_;
    OsNode node_{OsNodeConfig{
        .reactors = 2, .log_directories = {"healthy"}, .root = root(), .make_trace = {}}};
    runtime::Runtime reactor_ = node_.runtimes()[0];
    std::unique_ptr<runtime::File> stalled_;
    std::unique_ptr<runtime::File> other_;
    runtime::Timer timer_;
    std::string events_;
};

TEST_F(StallTest, TimersMessagesAndSocketsGoOnWhileAWriteIsBlocked) {
    auto listener = *reactor_.transport.listen({.name = "", .endpoint = {.host = "127.0.0.1"}});
    std::unique_ptr<runtime::Connection> server;
    std::unique_ptr<runtime::Connection> client;
    const auto release = [&](const auto&) {
        events_ += "network ";
        page_.fill('x');
    };
    const auto use_network = [&] {
        events_ += "message ";
        listener->accept([&](auto accepted) {
            server = *std::move(accepted);
            server->write(text("hello"), {}, [](auto) {});
        });
        reactor_.transport.connect(listener->endpoint(), [&](auto connected) {
            client = *std::move(connected);
            client->read(100, release);
        });
    };

    append(*stalled_, page_.bytes(), "last");
    when_blocked([&] {
        events_ += "timer ";
        ASSERT_TRUE(reactor_.mailbox.post_to(ReactorId(1), [&] {
            ASSERT_TRUE(node_.runtimes()[1].mailbox.post_to(ReactorId(0), use_network));
        }));
    });
    node_.run();

    EXPECT_EQ(events_, "timer message network last ");
    EXPECT_EQ(content("stalled"), std::string(MissingPage::size, 'x'));
}

TEST_F(StallTest, WritesKeepTheirOrderDuringAndAfterAStall) {
    append(*stalled_, text("1"), "1");
    append(*stalled_, page_.bytes(), "2");
    append(*other_, text("a"), "a");
    when_blocked([&] {
        append(*stalled_, text("3"), "3");
        stalled_->truncate(1, [this](auto) { events_ += "truncated "; });
        append(*other_, text("b"), "b");
        append(*stalled_, text("4"), "4");
        EXPECT_EQ(stalled_->size(), 2u);
        stalled_->sync([&](auto) {
            events_ += "synced ";
            append(*stalled_, text("5"), "last");
        });
        reactor_.executor.post([&] { page_.fill('x'); });
    });

    node_.run();

    EXPECT_EQ(events_, "1 2 a 3 truncated b 4 synced last ");
    EXPECT_EQ(content("stalled"), "145");
    EXPECT_EQ(content("other"), "ab");
}

TEST_F(StallTest, AnotherLogDirectoryGoesOnWhileAWriteIsBlocked) {
    ASSERT_TRUE(make_directories(path("healthy")));
    std::unique_ptr<runtime::File> healthy;
    const auto write_and_sync = [&](Expected<std::unique_ptr<runtime::File>, IoError> opened) {
        healthy = *std::move(opened);
        append(*healthy, text("a"), "a");
        healthy->sync([&](auto) {
            events_ += "synced ";
            const auto writes = reactor_.disk.progress("stalled").of(runtime::DiskWork::write);
            EXPECT_EQ(writes.begun - writes.ended, 1U);
            page_.fill('x');
        });
    };

    append(*stalled_, page_.bytes(), "last");
    when_blocked(
        [&] { reactor_.disk.open("healthy/log", runtime::OpenMode::create, write_and_sync); });
    node_.run();

    EXPECT_EQ(events_, "a synced last ");
    EXPECT_EQ(content("healthy/log"), "a");
}

// The second stall begins in the thread that runs the reactor since the first one.
TEST_F(StallTest, TheThreadsOfAReactorReplaceEachOther) {
    MissingPage second;
    append(*stalled_, page_.bytes(), "1");
    when_blocked([&] {
        append(*other_, text("a"), "2");
        other_->sync([&](auto) {
            append(*other_, second.bytes(), "last");
            timer_ = reactor_.executor.at(reactor_.clock.now(), [&] {
                events_ += "timer ";
                second.fill('y');
            });
        });
        page_.fill('x');
    });

    node_.run();

    EXPECT_EQ(events_, "1 2 timer last ");
}

}  // namespace
}  // namespace glasslog::os
