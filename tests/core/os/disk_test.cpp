// OsDisk: what the conformance suite cannot test: descriptors, reads from disk, failed syncs.

#include "core/os/disk/directory_work.hpp"
#include "core/os/disk/os_disk.hpp"
#include "core/os/trace/null_trace.hpp"
#include "tests/core/os/support.hpp"

#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sys/resource.h>

namespace glasslog::os {
namespace {

using runtime::OpenMode;

// Sets a limit of this process while it exists.
class Limit {
public:
    Limit(int resource, rlim_t value) : resource_(resource) {
        ::getrlimit(resource_, &before_);
        rlimit lower = before_;
        lower.rlim_cur = value;
        ::setrlimit(resource_, &lower);
    }

    ~Limit() { ::setrlimit(resource_, &before_); }

    Limit(const Limit&) = delete;
    Limit& operator=(const Limit&) = delete;

private:
    int resource_;
    rlimit before_{};
};

// Every open() fails until another file is closed.
class NoDescriptors {
public:
    NoDescriptors() : limit_(RLIMIT_NOFILE, next()) {}

private:
    // The lowest free descriptor.
    static rlim_t next() {
        return static_cast<rlim_t>(Descriptor(::open("/dev/null", O_RDONLY)).get());
    }

    Limit limit_;
};

// A write that would make a file larger writes a part, and the next one fails.
class FileSizeLimit {
public:
    explicit FileSizeLimit(rlim_t bytes)
        : before_(::signal(SIGXFSZ, SIG_IGN)), limit_(RLIMIT_FSIZE, bytes) {}

    ~FileSizeLimit() { ::signal(SIGXFSZ, before_); }

    FileSizeLimit(const FileSizeLimit&) = delete;
    FileSizeLimit& operator=(const FileSizeLimit&) = delete;

private:
    sighandler_t before_;
    Limit limit_;
};

class OsDiskTest : public TemporaryDirectoryTest {
protected:
    static constexpr std::size_t descriptors_max = 4;
    static constexpr std::size_t anchors_max = 2;

    explicit OsDiskTest(Duration idle_period = Duration::seconds(3600))
        : disk_(executor_,
                workers_,
                {.root = root(),
                 .descriptors_max = descriptors_max,
                 .anchors_max = anchors_max,
                 .idle_period = idle_period}) {}

    ~OsDiskTest() override {
        files_.clear();
        workers_.stop();
        executor_.close();
    }

    void run_until(UniqueFunction<bool()> finished) {
        for (int i = 0; i < 1'000'000 && !finished(); ++i)
            executor_.run_some(Duration::milliseconds(10));
    }

    runtime::File& open(const std::string& name, OpenMode mode = OpenMode::create_or_append) {
        std::unique_ptr<runtime::File> file;
        disk_.open(name, mode, [&](auto result) { file = *std::move(result); });
        run_until([&] { return file != nullptr; });
        files_.push_back(std::move(file));
        return *files_.back();
    }

    std::optional<IoCode> append(runtime::File& file, const std::string& text) {
        return code_of(
            [&](auto done) { file.append(Bytes::copy_of(as_bytes(text)), std::move(done)); });
    }

    std::string read(runtime::File& file) {
        std::optional<std::string> text;
        file.read_at(0, 1'000'000, [&](Expected<Bytes, IoError> result) {
            text = result ? std::string(as_text(result->view())) : result.error().text();
        });
        run_until([&] { return text.has_value(); });
        return text.value_or("no answer");
    }

    template <typename Call>
    std::optional<IoCode> code_of(Call call) {
        bool is_done = false;
        std::optional<IoCode> code;
        call(runtime::IoDone<void>([&](Expected<void, IoError> result) {
            is_done = true;
            if (!result) code = result.error().code;
        }));
        run_until([&] { return is_done; });
        return code;
    }

    std::shared_ptr<FileNode> node_of(const std::string& name) {
        Descriptor file(::open(path(name).c_str(), O_RDONLY));
        return disk_.files().adopt(path(name), std::move(file), Access::reading).value();
    }

    bool is_anchored(const std::string& name) {
        std::ifstream mappings("/proc/self/maps");
        return std::string(std::istreambuf_iterator<char>(mappings), {}).find(path(name)) !=
               std::string::npos;
    }

    // Opens so many clean files that all others lose their descriptors.
    void crowd_out() {
        for (std::size_t i = 0; i < descriptors_max; ++i)
            open(fmt::format("crowd-{}", i));
    }

    void poison(const std::string& name) { disk_.files().poison(*node_of(name)); }

    OsClock clock_;
    NullTrace trace_;
    WorkerPool workers_{2};
    OsExecutor executor_{clock_, trace_, {}};
    OsDisk disk_;
    std::vector<std::unique_ptr<runtime::File>> files_;
};

TEST_F(OsDiskTest, UsesMoreFilesThanDescriptors) {
    for (int i = 0; i < 20; ++i)
        open(fmt::format("file-{}", i));
    for (int round = 0; round < 3; ++round) {
        for (std::size_t i = 0; i < files_.size(); ++i)
            EXPECT_EQ(append(*files_[i], fmt::format("{}.{} ", i, round)), std::nullopt);
    }

    EXPECT_LE(disk_.files().descriptor_count(), descriptors_max);
    for (std::size_t i = 0; i < files_.size(); ++i)
        EXPECT_EQ(read(*files_[i]), fmt::format("{0}.0 {0}.1 {0}.2 ", i));
}

TEST_F(OsDiskTest, ADirtyFileWithoutADescriptorIsAnchoredUntilItsSync) {
    runtime::File& file = open("dirty");
    open("clean");
    for (std::size_t round = 0; round <= anchors_max; ++round) {
        append(file, "content");
        crowd_out();
        EXPECT_TRUE(is_anchored("dirty"));
        EXPECT_FALSE(is_anchored("clean"));

        EXPECT_EQ(code_of([&](auto done) { file.sync(std::move(done)); }), std::nullopt);
        crowd_out();
        EXPECT_FALSE(is_anchored("dirty"));
    }
}

TEST_F(OsDiskTest, ADirtyFileIsSyncedIfNoAnchorIsLeft) {
    for (const char* const name : {"first", "second", "third"})
        append(open(name), "content");

    crowd_out();

    EXPECT_TRUE(is_anchored("second"));
    EXPECT_FALSE(is_anchored("third"));
    EXPECT_FALSE(node_of("third")->is_dirty);
}

TEST_F(OsDiskTest, ADirtyFileWhoseWriteWaitsKeepsItsDescriptorIfNoAnchorIsLeft) {
    for (std::size_t i = 0; i < 2 * descriptors_max; ++i)
        open(fmt::format("file-{}", i));

    for (const auto& file : files_)
        file->append(Bytes::copy_of(as_bytes("content")), [](const auto&) {});

    EXPECT_EQ(disk_.files().descriptor_count(), files_.size() - anchors_max);
    EXPECT_EQ(append(open("later"), "content"), std::nullopt);
    crowd_out();
    EXPECT_EQ(disk_.files().descriptor_count(), descriptors_max);
}

// The limit of this process is lower than that of the disk.
TEST_F(OsDiskTest, ClosesFilesWhenTheProcessHasNoDescriptorLeft) {
    for (int i = 0; i < 3; ++i)
        append(open(fmt::format("file-{}", i)), "content");
    const NoDescriptors limit;

    EXPECT_EQ(read(open("file-4")), "");
    EXPECT_EQ(append(*files_[0], " and more"), std::nullopt);
    EXPECT_EQ(read(*files_[0]), "content and more");
}

// All fail at once, and only the first finds files to close.
TEST_F(OsDiskTest, OpensAndSyncsManyFilesAtOnceWithFewDescriptors) {
    constexpr std::size_t count = 50;
    for (int i = 0; i < 4; ++i)
        open(fmt::format("old-{}", i));
    const NoDescriptors limit;
    std::vector<bool> outcomes;

    for (std::size_t i = 0; i < count; ++i) {
        disk_.open(std::to_string(i), OpenMode::create, [&](auto opened) {
            if (!opened) return outcomes.push_back(false);
            files_.push_back(*std::move(opened));
            files_.back()->sync([&](auto synced) { outcomes.push_back(synced.has_value()); });
        });
    }
    run_until([&] { return outcomes.size() == count; });

    EXPECT_EQ(outcomes, std::vector<bool>(count, true));
}

TEST_F(OsDiskTest, ReportsTheLimitOfDescriptors) {
    run_until([] { return true; });  // UBSan opens descriptors to check a type for the first time
    const NoDescriptors limit;
    std::optional<IoError> error;

    disk_.open("file", OpenMode::create, [&](auto result) { error = result.error(); });
    run_until([&] { return error.has_value(); });

    EXPECT_EQ(error->code, IoCode::full);
    EXPECT_NE(error->text().find("raise the limit with ulimit -n"), std::string::npos);
}

TEST_F(OsDiskTest, RemovesAnAppendThatFailed) {
    runtime::File& file = open("file");
    ASSERT_EQ(append(file, "before "), std::nullopt);
    std::vector<std::optional<IoCode>> codes;
    const auto record = [&](const Expected<void, IoError>& result) {
        codes.push_back(result ? std::nullopt : std::optional(result.error().code));
    };
    {
        const FileSizeLimit limit(10);

        file.append(Bytes::copy_of(as_bytes("too long")), record);
        file.append(Bytes::copy_of(as_bytes("a")), record);
        run_until([&] { return codes.size() == 2; });
    }

    EXPECT_EQ(codes, (std::vector<std::optional<IoCode>>(2, IoCode::failed)));
    EXPECT_EQ(read(file), "before ");
    EXPECT_EQ(append(file, "after"), std::nullopt);
    EXPECT_EQ(read(file), "before after");
}

TEST_F(OsDiskTest, ReopensAFileAfterItsDirectoryWasRenamed) {
    ASSERT_TRUE(make_directories(path("old")).has_value());
    for (int i = 0; i < 10; ++i)
        append(open(fmt::format("old/file-{}", i)), fmt::format("{}", i));

    ASSERT_EQ(code_of([&](auto done) { disk_.rename("old", "new", std::move(done)); }),
              std::nullopt);
    for (int i = 0; i < 10; ++i)
        open(fmt::format("other-{}", i));

    for (std::size_t i = 0; i < 10; ++i)
        EXPECT_EQ(read(*files_[i]), fmt::format("{}", i));
}

TEST_F(OsDiskTest, KeepsTheDescriptorOfARemovedFile) {
    append(open("doomed"), "still here");
    for (int i = 0; i < 10; ++i)
        open(fmt::format("other-{}", i));

    ASSERT_EQ(code_of([&](auto done) { disk_.remove("doomed", std::move(done)); }), std::nullopt);
    for (int i = 10; i < 20; ++i)
        open(fmt::format("other-{}", i));

    EXPECT_EQ(read(*files_[0]), "still here");
}

TEST_F(OsDiskTest, RejectsAnotherFileAtTheSamePath) {
    append(open("file"), "mine");
    for (int i = 0; i < 10; ++i)
        open(fmt::format("other-{}", i));
    std::filesystem::rename(path("file"), path("elsewhere"));
    ASSERT_TRUE(write_file(path("file"), as_bytes("a stranger's")).has_value());

    EXPECT_NE(read(*files_[0]).find("the file was replaced"), std::string::npos);
}

TEST_F(OsDiskTest, ReadsFilesThatAreNotInThePageCache) {
    const std::string text(500'000, 'c');
    runtime::File& file = open("cold");
    ASSERT_EQ(append(file, text), std::nullopt);
    ASSERT_EQ(code_of([&](auto done) { file.sync(std::move(done)); }), std::nullopt);
    const Descriptor descriptor(::open(path("cold").c_str(), O_RDONLY));
    ASSERT_EQ(::posix_fadvise(descriptor.get(), 100'000, 0, POSIX_FADV_DONTNEED), 0);

    EXPECT_EQ(read(file), text);
}

// Linux rejects fsync() of /proc with EINVAL, so the error proves that the call is made.
TEST_F(OsDiskTest, TheSyncOfADirectoryReachesTheOperatingSystem) {
    EXPECT_EQ(code_of([&](auto done) { disk_.sync_directory("", std::move(done)); }), std::nullopt);
    EXPECT_NE(code_of([&](auto done) { disk_.sync_directory("/proc", std::move(done)); }),
              std::nullopt);
}

TEST_F(OsDiskTest, AFileRejectsAppendsAfterAFailedSync) {
    runtime::File& file = open("file");
    ASSERT_EQ(append(file, "before"), std::nullopt);

    poison("file");

    EXPECT_EQ(append(file, "after"), IoCode::poisoned);
    EXPECT_EQ(code_of([&](auto done) { file.sync(std::move(done)); }), IoCode::poisoned);
    EXPECT_EQ(code_of([&](auto done) { file.truncate(0, std::move(done)); }), IoCode::poisoned);
    EXPECT_EQ(read(file), "before");
}

TEST_F(OsDiskTest, AFailedSyncIsRememberedWhenTheFileIsReopened) {
    ASSERT_EQ(append(open("file"), "before"), std::nullopt);
    poison("file");
    files_.clear();

    EXPECT_EQ(append(open("file"), "after"), IoCode::poisoned);
}

// The lane has no threads, so only the reactor can open the file.
TEST_F(OsDiskTest, OpensACachedFileWithoutAWorker) {
    append(open("file"), "content");
    WorkerPool nobody(0);
    DiskLane lane(root(), nobody);
    EXPECT_FALSE(lane.open_cached(path("file"), O_RDONLY)) << "the file system is unknown";
    lane.detect_file_system();
    if (!lane.open_cached(path("file"), O_RDONLY))
        GTEST_SKIP() << "it needs Linux 5.12 with ext4, XFS or tmpfs";
    OsDisk disk(executor_, nobody, {.root = root(), .lanes = {&lane}});
    std::optional<std::uint64_t> size;

    disk.open("file", OpenMode::append, [&](auto opened) { size = (*opened)->size(); });
    EXPECT_FALSE(size) << "the callback runs after the call";
    executor_.run_some(Duration());

    EXPECT_EQ(size, 7U);
}

TEST_F(OsDiskTest, ALogDirectoryHasFailedOnceItLacksBothFilesOfItsFormat) {
    DiskLane lane(root(), workers_);
    open("meta.properties.checked");
    ASSERT_TRUE(lane.measure());
    ASSERT_FALSE(lane.background_error());

    std::filesystem::remove(path("meta.properties.checked"));
    ASSERT_TRUE(lane.measure());

    EXPECT_TRUE(lane.background_error());
}

TEST_F(OsDiskTest, FindsTheFoldersThatASyncOfItsFileSystemWouldMiss) {
    std::filesystem::create_directory(path("own"));
    std::filesystem::create_directory_symlink("/proc/sys", path("linked"));
    std::filesystem::create_directory_symlink("/proc/self", path("linked-too"));

    EXPECT_EQ(folders_on_other_file_systems(root()).value(), std::vector{path("linked")});
}

TEST_F(OsDiskTest, LeavesOtherFileSystemsToTheWorkers) {
    ASSERT_EQ(::symlink("/dev/null", path("link").c_str()), 0);
    ASSERT_TRUE(Descriptor(::open(path("link").c_str(), O_RDONLY)));
    DiskLane local(root(), workers_);
    DiskLane other("/proc", workers_);

    local.detect_file_system();
    other.detect_file_system();

    EXPECT_FALSE(local.open_cached(path("link"), O_RDONLY));
    EXPECT_FALSE(other.open_cached("/proc/version", O_RDONLY));
}

TEST_F(OsDiskTest, AReaderDoesNotLeaveItsDescriptorToAWriter) {
    runtime::File& writer = open("file");
    for (int i = 0; i < 10; ++i)
        open(fmt::format("other-{}", i));

    open("file", OpenMode::read);

    EXPECT_EQ(append(writer, "content"), std::nullopt);
}

class IdleFilesTest : public OsDiskTest {
protected:
    IdleFilesTest() : OsDiskTest(Duration::milliseconds(5)) {}

    void SetUp() override {
        if (status_at(root())->identity.born_ns == 0) GTEST_SKIP() << "it needs times of birth";
    }

    void rest(std::size_t descriptor_count = 0) {
        run_until([&] { return disk_.files().descriptor_count() <= descriptor_count; });
    }

    runtime::File& idle_file(const std::string& name) {
        runtime::File& file = open(name);
        append(file, "content");
        rest();
        return file;
    }
};

TEST_F(IdleFilesTest, SyncsAChangedFileBeforeClosingIt) {
    runtime::File& file = idle_file("file");
    read(file);
    rest();

    EXPECT_EQ(disk_.progress("file").of(runtime::DiskWork::sync).ended, 1U);
}

TEST_F(IdleFilesTest, AnAnchoredFileIsSyncedAndReleased) {
    append(open("file"), "content");
    crowd_out();

    run_until([&] { return disk_.progress("file").of(runtime::DiskWork::sync).ended > 0; });

    EXPECT_FALSE(is_anchored("file"));
}

// It would hide a disk whose reads hang from the StallDetector.
TEST_F(IdleFilesTest, ClosingIsNoProgressOfTheDisk) {
    idle_file("file");

    EXPECT_EQ(disk_.progress("file").of(runtime::DiskWork::read).ended, 0U);
}

TEST_F(IdleFilesTest, ADirectoryThatHangsDoesNotHoldUpTheOthers) {
    WorkerPool nobody(0);
    DiskLane hanging(path("hanging"), nobody);
    open("stuck");
    node_of("stuck")->lane = &hanging;

    for (int i = 0; i < 3; ++i) {
        append(open(fmt::format("file-{}", i)), "content");
        rest(1);
        ASSERT_EQ(disk_.files().descriptor_count(), 1U);
    }
    files_.clear();
}

TEST_F(IdleFilesTest, ARenameOpensAPendingHandleAlthoughOtherFilesCrowdItOut) {
    idle_file("old");
    const auto pending = *disk_.files().descriptor(*node_of("old"));
    for (int i = 0; i < 10; ++i)
        open(fmt::format("other-{}", i));

    ASSERT_EQ(code_of([&](auto done) { disk_.rename("old", "new", std::move(done)); }),
              std::nullopt);

    EXPECT_TRUE(pending->open());
}

TEST_F(IdleFilesTest, AHandleThatGotNoDescriptorIsReplaced) {
    idle_file("file");
    const auto node = node_of("file");
    const auto first = *disk_.files().descriptor(*node);
    {
        const Limit none(RLIMIT_NOFILE, 0);
        ASSERT_FALSE(first->open());
    }

    EXPECT_TRUE((*disk_.files().descriptor(*node))->is_open());
}

TEST_F(IdleFilesTest, EachOperationOpensTheFileAgain) {
    runtime::File& file = idle_file("file");

    EXPECT_EQ(append(file, " and more"), std::nullopt);
    rest();
    EXPECT_EQ(code_of([&](auto done) { file.truncate(11, std::move(done)); }), std::nullopt);
    rest();
    EXPECT_EQ(code_of([&](auto done) { file.sync(std::move(done)); }), std::nullopt);
    rest();
    EXPECT_EQ(code_of([&](auto done) { file.drop_cache(std::move(done)); }), std::nullopt);
    rest();
    EXPECT_EQ(read(file), "content and");
}

TEST_F(IdleFilesTest, AFileCanBeReadAfterItsRenameAndRemoval) {
    runtime::File& file = idle_file("old");

    ASSERT_EQ(code_of([&](auto done) { disk_.rename("old", "new", std::move(done)); }),
              std::nullopt);
    EXPECT_EQ(read(file), "content");
    rest();
    ASSERT_EQ(code_of([&](auto done) { disk_.remove("new", std::move(done)); }), std::nullopt);
    EXPECT_EQ(read(file), "content");
}

TEST_F(IdleFilesTest, AFileThatHasLostItsNameKeepsItsDescriptor) {
    runtime::File& file = open("file");
    std::filesystem::remove(path("file"));
    append(file, "content");

    for (int i = 0; i < 2; ++i) {
        append(open("later"), "x");
        rest(1);
    }

    EXPECT_EQ(read(file), "content");
}

// ext4 gives the new file the inode of the old one.
TEST_F(IdleFilesTest, ANewFileDoesNotPassForARemovedOne) {
    runtime::File& old = idle_file("file");
    std::filesystem::remove(path("file"));

    EXPECT_EQ(open("file").size(), 0U);
    EXPECT_EQ(append(old, "lost"), IoCode::not_found);
}

TEST_F(IdleFilesTest, FilesThatWakeTogetherMakeRoomForTheirDescriptors) {
    runtime::File& first = idle_file("first");
    runtime::File& second = idle_file("second");
    open("other");
    Descriptor last(::open("/dev/null", O_RDONLY));
    const NoDescriptors limit;
    last.close();

    first.append(Bytes::copy_of(as_bytes("!")), [](const auto& outcome) { EXPECT_TRUE(outcome); });

    EXPECT_EQ(append(second, "!"), std::nullopt);
}

}  // namespace
}  // namespace glasslog::os
