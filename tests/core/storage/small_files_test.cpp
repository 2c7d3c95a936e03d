// The small files of a data directory under damage, crashes, and visits of Apache Kafka.

#include "core/storage/integrity/seal.hpp"
#include "core/storage/log_directory.hpp"
#include "tests/core/storage/storage_lab.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

namespace glasslog::storage::test {
namespace {

const Uuid sealed_id{0x1234'5678'9abc'def0, 0x0fed'cba9'8765'4321};
const PartitionName sealed_partition{"orders", PartitionIndex(0)};
const MetaProperties own_meta{"the-cluster", NodeId(3), {5, 6}};
const std::string log_starts = "data/log-start-offset-checkpoint";
const std::string seal_path = "data/orders-0/seal.deleted";

// A stopped node with one sealed log, whose log start was 100 and is 500.
class SealedDirectory {
public:
    explicit SealedDirectory(std::uint64_t seed = 1) : storage({}, seed) {
        put("data/orders-0/partition.metadata", encode_partition_metadata(sealed_id));
        open();
        put("data/orders-0/00000000000000000000.log", "records");
        seal();
        EXPECT_TRUE(write(100));
        older = {get(log_starts), get(log_starts + ".checked")};
        EXPECT_TRUE(write(500));
        close();
    }

    void seal(const Uuid& id = sealed_id) {
        std::uint32_t crc = 0;
        put(seal_path, encode_seal({.topic_id = id}, crc));
    }

    // Returns an empty value after an error or a crash.
    OpenedDirectory open() {
        directory.reset();
        directory = std::make_unique<LogDirectory>(storage.lab().runtime(), "data");
        const std::int64_t before = storage.lab().runtime().trace.damage_counters().found_count;
        const OpenDirectory how{.owner = {"the-cluster", NodeId(3)}, .format = own_meta};
        auto opened = storage.await<OpenedDirectory>(
            [&](auto done) { directory->open(how, std::move(done)); });
        if (!opened || !*opened) return {};
        found_count = storage.lab().runtime().trace.damage_counters().found_count - before;
        return std::move(**opened);
    }

    bool write(std::int64_t log_start) {
        if (storage.lab().has_crashed()) return false;
        const auto written = storage.await<void>([&](auto done) {
            directory->write_checkpoint(CheckpointKind::log_start,
                                        {{sealed_partition, Offset(log_start)}},
                                        std::move(done));
        });
        return written && *written;
    }

    void close() {
        if (storage.lab().has_crashed()) return;
        storage.await<void>(
            [&](auto done) { directory->close_clean(BrokerEpoch(9), std::move(done)); });
    }

    // Returns true if the crash at a boundary has not happened, because all work was done before.
    bool lose_power(const sim::CrashModel& model) {
        const bool is_over = !storage.lab().has_crashed();
        if (is_over) storage.lab().crash(model);
        directory.reset();
        storage.lab().reopen();
        return is_over;
    }

    std::string get(const std::string& path) {
        return std::string(as_text(storage.lab().image().contents(path).value_or(Bytes()).view()));
    }

    void put(const std::string& path, const std::string& text) {
        storage.put_file(path, as_bytes(text));
    }

    void remove(const std::string& path) {
        EXPECT_TRUE(storage.lab().image().remove(path).has_value());
        EXPECT_TRUE(
            storage.lab().image().sync_directory(path.substr(0, path.rfind('/'))).has_value());
    }

    StorageLab storage;
    std::unique_ptr<LogDirectory> directory;
    std::pair<std::string, std::string> older;  // the log starts and their copy
    std::int64_t found_count = 0;               // by the last open()
};

// A flip in each byte, then zeros, half of the file, and no file.
std::vector<std::optional<std::string>> damaged_forms_of(const std::string& text) {
    std::vector<std::optional<std::string>> forms;
    for (std::size_t at = 0; at < text.size(); ++at)
        (*forms.emplace_back(text))[at] ^= static_cast<char>(1 << at % 3);
    forms.emplace_back(std::string(text.size(), '\0'));
    forms.emplace_back(text.substr(0, text.size() / 2));
    forms.emplace_back(std::nullopt);
    return forms;
}

TEST(SmallFilesTest, ReportsAndRepairsAnyDamageOfAFileOrItsCopy) {
    SealedDirectory node;
    for (const std::string path : {"data/log-start-offset-checkpoint",
                                   "data/log-start-offset-checkpoint.checked",
                                   "data/spare-log-start-offset-checkpoint",
                                   "data/meta.properties",
                                   "data/meta.properties.checked",
                                   "data/.kafka_cleanshutdown",
                                   "data/.kafka_cleanshutdown.checked",
                                   "data/orders-0/partition.metadata"}) {
        const std::string intact = node.get(path);
        for (const std::optional<std::string>& form : damaged_forms_of(intact)) {
            SCOPED_TRACE(path + ": " + form.value_or("missing"));
            form ? node.put(path, *form) : node.remove(path);

            const OpenedDirectory opened = node.open();
            node.close();

            ASSERT_EQ(opened.partitions.size(), 1U);
            EXPECT_EQ(node.found_count, 1);
            EXPECT_EQ(opened.meta, own_meta);
            EXPECT_EQ(opened.partitions[0].log_start, Offset(500));
            EXPECT_EQ(opened.partitions[0].topic_id, sealed_id);
            EXPECT_EQ(opened.clean_shutdown.has_value(),
                      path.find("shutdown") == std::string::npos);
            ASSERT_EQ(node.get(path), intact);
        }
    }
}

TEST(SmallFilesTest, KeepsTheLogStartIfTheFileOrItsCopyIsOutdated) {
    for (const bool is_copy : {false, true}) {
        SealedDirectory node;
        node.open();
        ASSERT_TRUE(node.write(7000));
        node.lose_power({});
        node.put(is_copy ? log_starts + ".checked" : log_starts,
                 is_copy ? node.older.second : node.older.first);

        const OpenedDirectory opened = node.open();

        EXPECT_EQ(node.found_count, 1);
        EXPECT_EQ(opened.partitions.at(0).log_start, Offset(7000));
        node.open();
        EXPECT_EQ(node.found_count, 0);
    }
}

TEST(SmallFilesTest, TakesTheLowerOffsetsIfNothingShowsWhichAreRight) {
    const Bytes copied = Bytes::copy_of(as_bytes("0\n3\na 0 5\nb 0 9\nc 0 4\n"));
    const Bytes rival = Bytes::copy_of(as_bytes("0\n3\na 0 7\nb 0 2\nd 0 4\n"));

    EXPECT_EQ(encode_offset_checkpoint(safe_offsets(copied, rival, std::nullopt)),
              "0\n2\na 0 5\nb 0 2\n");
}

TEST(SmallFilesTest, DoesNotBelieveTheMarkerOfAnEarlierCleanShutdown) {
    SealedDirectory node;
    const std::string marker = node.get("data/.kafka_cleanshutdown");
    node.open();
    node.lose_power({});
    node.put("data/.kafka_cleanshutdown", marker);

    EXPECT_FALSE(node.open().clean_shutdown.has_value());
    EXPECT_EQ(node.found_count, 1);
}

TEST(SmallFilesTest, LeavesTheTopicIdOpenIfTheSealIsOfAnotherTopic) {
    SealedDirectory node;
    node.seal({~sealed_id.high, ~sealed_id.low});

    EXPECT_EQ(node.open().partitions.at(0).topic_id, std::nullopt);
    EXPECT_EQ(node.found_count, 1);
    EXPECT_EQ(node.get("data/orders-0/partition.metadata"), encode_partition_metadata(sealed_id));
}

TEST(SmallFilesTest, FindsDamageBeforeItOverwritesItAndWritesNothingUnchanged) {
    SealedDirectory node;
    node.open();
    const auto inode = node.storage.lab().image().find(log_starts);
    ASSERT_TRUE(node.write(500));
    EXPECT_EQ(node.storage.lab().image().find(log_starts), inode);
    node.put(log_starts, node.older.first);

    ASSERT_TRUE(node.write(500));

    EXPECT_EQ(node.storage.lab().runtime().trace.damage_counters().found_count, 1);
    EXPECT_EQ(node.get(log_starts), "0\n1\norders 0 500\n");
}

TEST(SmallFilesTest, NoPowerLossLooksLikeDamage) {
    for (const sim::CrashModel& model : sim::all_crash_models()) {
        bool is_over = false;
        for (std::uint64_t k = 0; !is_over; ++k) {
            SCOPED_TRACE(fmt::format("{} {}", k, text(model)));
            SealedDirectory node(k + 1);
            node.storage.lab().crash_at(node.storage.lab().boundaries() + k, model);
            node.open();
            const bool is_written = node.write(600);
            node.close();
            is_over = node.lose_power(model);

            const OpenedDirectory opened = node.open();

            ASSERT_EQ(opened.partitions.size(), 1U);
            ASSERT_EQ(node.found_count, 0);
            ASSERT_GE(opened.partitions[0].log_start, Offset(is_written ? 600 : 500));
        }
    }
}

// Kafka has removed the seal, changed a checkpoint and made a second log. Then the first log gets
// its seal, and the power fails at any time before the second has one.
TEST(SmallFilesTest, AdoptsTheFilesOfKafkaDespiteAPowerLoss) {
    bool is_over = false;
    for (std::uint64_t k = 0; !is_over; ++k) {
        SealedDirectory node(k + 1);
        node.remove(seal_path);
        node.remove("data/.kafka_cleanshutdown");
        node.put(log_starts, "0\n1\norders 0 800\n");
        ASSERT_TRUE(node.storage.lab().image().make_directory("data/more-0").has_value());
        node.put("data/more-0/00000000000000000000.log", "records");
        ASSERT_TRUE(node.storage.lab().image().sync_directory("data").has_value());
        node.storage.lab().crash_at(node.storage.lab().boundaries() + k, {});
        node.open();
        is_over = node.lose_power({});
        if (is_over) node.seal();

        const OpenedDirectory opened = node.open();

        ASSERT_EQ(opened.partitions.size(), 2U) << k;
        ASSERT_EQ(node.found_count, 0) << k;
        ASSERT_TRUE(opened.partitions[0].is_foreign) << k;
        ASSERT_EQ(opened.partitions[1].log_start, Offset(800)) << k;
        if (!is_over) continue;
        node.directory->end_adoption();
        node.close();
        EXPECT_FALSE(node.open().partitions.at(0).is_foreign);
    }
}

const PartitionName new_partition{"new", PartitionIndex(0)};
const std::string new_partitions = "data/new-partition-checkpoint";

void list_and_close(SealedDirectory& node) {
    node.open();
    const auto listed = node.storage.await<void>(
        [&](auto done) { node.directory->list_new_partition(new_partition, std::move(done)); });
    EXPECT_TRUE(listed && *listed);
    node.close();
}

bool starts_with_new_partition(SealedDirectory& node) {
    constexpr auto kind = static_cast<std::size_t>(CheckpointKind::recovery_point);
    return node.open().checkpoints.at(kind).contains(new_partition);
}

TEST(SmallFilesTest, RestoresTheListOfNewPartitions) {
    for (const std::string& path : {new_partitions, new_partitions + ".checked"}) {
        SealedDirectory node;
        list_and_close(node);
        node.put(path, "garbage");

        EXPECT_TRUE(starts_with_new_partition(node)) << path;
        EXPECT_EQ(node.found_count, 1) << path;
        EXPECT_EQ(node.get(new_partitions), "0\n1\nnew 0 0\n");
    }
}

TEST(SmallFilesTest, ARunOfKafkaVoidsTheListOfNewPartitions) {
    SealedDirectory node;
    list_and_close(node);
    ASSERT_TRUE(node.storage.lab().image().remove(seal_path).has_value());

    EXPECT_FALSE(starts_with_new_partition(node));
}

// The first write gives the partition up, and it returns while the second one runs.
TEST(SmallFilesTest, ACheckpointDoesNotDropALaterListingOfTheSameName) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SealedDirectory node(seed);
        list_and_close(node);
        node.open();
        LogDirectory& directory = *node.directory;
        OffsetCheckpoint many;
        for (std::int32_t index = 0; index < 5000; ++index)
            many[{"other", PartitionIndex(index)}] = Offset(index);
        int left = 2;
        const auto ended = [&](const auto&) { --left; };

        directory.write_checkpoint(CheckpointKind::recovery_point, {}, [&](const auto&) {
            directory.list_new_partition(new_partition, ended);
        });
        directory.write_checkpoint(CheckpointKind::recovery_point, many, ended);
        node.storage.lab().run_until([&] { return left == 0; });

        ASSERT_EQ(node.get(new_partitions), "0\n1\nnew 0 0\n") << seed;
    }
}

}  // namespace
}  // namespace glasslog::storage::test
