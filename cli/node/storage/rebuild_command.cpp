// glasslog storage rebuild: adds the segments to __remote_log_metadata that only the store has.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/session.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/broker/store_settings.hpp"
#include "cli/node/storage/stored_segments.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/consumer/consumer.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/codec/first_error.hpp"
#include "core/protocol/messages/partitions/produce.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

namespace {

using replication::RemoteSegment;

constexpr const char* rebuild_name = "storage rebuild";

struct RebuildFlags {
    ClientFlags client;
    NodeFlags node;
    bool is_dry_run = false;
};

class MetadataRebuilder {
public:
    MetadataRebuilder(const RebuildFlags& flags, Session& session, os::BlockingStore& store)
        : flags_(flags), session_(session), store_(store) {}

    // The store is listed first. A copy that a broker is making is then already in the metadata.
    ExitCode run() {
        const auto topics = session_.wait<std::vector<client::TopicView>>(
            [&](auto done) { admin_.list_topics(std::move(done)); });
        if (!topics) return fail(rebuild_name, topics.error(), flags_.client);
        if (const auto listed = list_store(*topics); !listed) return report(listed.error());
        const std::size_t stored_count = segments_.size();
        if (const auto read = drop_known_segments(); !read)
            return fail(rebuild_name, read.error(), flags_.client);
        fmt::print("the store has {}, of which {} lack metadata\n",
                   counted(stored_count, "segment"),
                   segments_.size());
        std::fflush(stdout);
        return flags_.is_dry_run ? ExitCode::done : add_segments();
    }

private:
    using Result = Expected<void, client::ClientError>;

    static ExitCode report(const IoError& error) {
        fmt::print(stderr, "glasslog {}: {}\n", rebuild_name, error.text());
        if (error.code == IoCode::damaged)
            fmt::print(stderr,
                       "  restore these objects, or move them out of the store to give up their "
                       "records; then run the command again\n");
        return ExitCode::failed;
    }

    Expected<void, IoError> list_store(const std::vector<client::TopicView>& topics) {
        for (const client::TopicView& topic : topics) {
            if (topic.is_internal) continue;
            for (const auto& [index, partition] : topic.partitions) {
                const auto found = TRY(list_stored_segments(store_, {topic.name, topic.id, index}));
                // With the newest first, readers never meet a hole that is filled later.
                segments_.insert(segments_.end(), found.rbegin(), found.rend());
            }
        }
        return {};
    }

    Result drop_known_segments() {
        const auto topic = TRY(session_.wait<client::TopicView>(
            [&](auto done) { admin_.describe_topic(topic_, std::move(done)); }));
        std::vector<client::TopicPartition> partitions;
        for (const auto& [index, partition] : topic.partitions)
            partitions.push_back({topic_, index});
        partition_count_ = partitions.size();
        topic_id_ = topic.id;
        const auto ends = TRY(session_.wait<std::vector<client::ListedOffset>>([&](auto done) {
            admin_.list_offsets(partitions, client::latest_timestamp, std::move(done));
        }));
        std::set<Uuid> known;
        for (const client::ListedOffset& end : ends)
            TRY(read_ids(end, known));
        std::erase_if(segments_,
                      [&](const RemoteSegment& one) { return known.contains(one.id.id); });
        return {};
    }

    Result read_ids(const client::ListedOffset& end, std::set<Uuid>& known) {
        client::Consumer consumer(session_.runtime(),
                                  session_.config(),
                                  {.detects_truncation = true});
        consumer.assign({{end.partition, client::Earliest{}}});
        const Duration poll_time = Duration::milliseconds(50);
        Duration silence;
        while (consumer.position(end.partition).value_or(Offset(0)) < end.offset) {
            const auto records = TRY(session_.wait<std::vector<client::ConsumedRecord>>(
                [&](auto done) { consumer.poll(10'000, poll_time, std::move(done)); }));
            silence = records.empty() ? silence + poll_time : Duration();
            if (silence > session_.config().request_timeout)
                return Unexpected{
                    client::refused(protocol::WireError::request_timed_out, end.partition.text())};
            for (const client::ConsumedRecord& one : records) {
                const auto record =
                    replication::decode_remote_record(one.value.value_or(Bytes()).view());
                if (const auto* const segment =
                        record ? std::get_if<RemoteSegment>(&*record) : nullptr)
                    known.insert(segment->id.id);
            }
        }
        return {};
    }

    ExitCode add_segments() {
        std::size_t added_count = 0;
        std::set<replication::PartitionId> broken;  // their older segments would lie behind a hole

        for (RemoteSegment& segment : segments_) {
            if (broken.contains(segment.id.partition_id())) continue;
            if (const auto described = describe_stored_segment(store_, segment); !described) {
                report(described.error());
                broken.insert(segment.id.partition_id());
                continue;
            }
            if (const auto written = write(segment); !written)
                return fail(rebuild_name, written.error(), flags_.client);
            if (++added_count % 100 == 0)
                fmt::print(stderr, "added {} of {}\n", added_count, segments_.size());
        }
        if (added_count > 0)
            fmt::print(
                "added {}; the brokers serve them within remote.log.manager.task.interval.ms\n",
                counted(added_count, "segment"));
        return broken.empty() ? ExitCode::done : ExitCode::failed;
    }

    // Both records are in one batch. A leader that saw only the first would take the segment for an
    // unfinished copy, and delete its objects.
    Result write(RemoteSegment& segment) {
        using Response = protocol::ProduceResponse;
        const std::int64_t now = session_.runtime().clock.wall().milliseconds();
        segment.broker = no_node;
        segment.event_timestamp = now;
        protocol::BatchBuilder batch({});
        const replication::RemoteRecord records[]{
            segment,
            replication::RemoteSegmentUpdate{segment.id,
                                             no_node,
                                             now,
                                             {},
                                             replication::RemoteState::copied}};
        for (const auto& record : records)
            batch.append({.timestamp = now, .value = encode_remote_record(record).view()});
        const client::TopicPartition home{
            topic_,
            replication::metadata_partition_of(segment.id.partition_id(), partition_count_)};
        protocol::ProduceRequest request{.acks = -1};
        request.timeout_ms =
            static_cast<std::int32_t>(session_.config().request_timeout.milliseconds());
        request.topic_data = {{topic_, topic_id_, {{home.partition, Payload(batch.build())}}}};
        const auto read = [&](const Response& response) -> Result {
            const protocol::WireError error = protocol::first_error(response);
            if (error == protocol::WireError::none) return {};
            return Unexpected{client::refused(error, home.text())};
        };
        return session_.wait<void>([&](auto done) {
            retries_.ask<Response, void>(admin_.cluster().view().leader_of(home).value_or(no_node),
                                         request,
                                         read,
                                         std::move(done));
        });
    }

    const RebuildFlags& flags_;
    Session& session_;
    os::BlockingStore& store_;
    client::Admin admin_{session_.runtime(), session_.config()};
    client::Retries retries_{admin_.cluster()};
    const std::string topic_{remote_log_metadata_topic};
    Uuid topic_id_;
    std::size_t partition_count_ = 0;
    std::vector<RemoteSegment> segments_;
};

Expected<std::shared_ptr<os::BlockingStore>, InputError> store_of_broker(const NodeFlags& flags) {
    const broker::Config config = TRY(config_of(flags));
    const auto store = TRY(read_store_settings(config, flags.where()));
    if (store) return open_store(*store);
    return Unexpected{InputError{flags.where(),
                                 "tiered storage is not enabled",
                                 "the server.properties of a broker",
                                 {}}};
}

ExitCode run_rebuild(const RebuildFlags& flags) {
    const auto store = store_of_broker(flags.node);
    if (!store) return complain(rebuild_name, store.error());
    const auto config = cluster_config(flags.client);
    if (!config) return complain(rebuild_name, config.error());
    Session session(*config);
    return MetadataRebuilder(flags, session, **store).run();
}

}  // namespace

void add_rebuild_command(CLI::App& storage, Action& action) {
    CLI::App* command =
        storage.add_subcommand("rebuild", "Rebuild the metadata of tiered storage from the store");
    auto flags = std::make_shared<RebuildFlags>();
    command
        ->add_option("-c,--config FILE",
                     flags->node.config_file,
                     "The server.properties of a broker, which names the store")
        ->required();
    command->add_flag("--dry-run", flags->is_dry_run, "Only count the segments that lack metadata");
    add_client_flags(*command, flags->client);
    command->footer(
        "The cluster must be running. It is safe to run this again.\n"
        "Examples:\n"
        "  glasslog storage rebuild -c server.properties -b kafka-1:9092");
    command->callback([flags, &action] { action = [flags] { return run_rebuild(*flags); }; });
}

}  // namespace glasslog::cli
