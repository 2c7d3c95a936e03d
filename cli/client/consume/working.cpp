#include "cli/client/consume/working.hpp"

#include "core/client/admin/admin.hpp"
#include "core/client/share/share_consumer.hpp"

namespace glasslog::cli {
namespace {

constexpr std::size_t shared_per_poll_max = 500;
constexpr Duration share_poll_wait = Duration::milliseconds(200);

Expected<void, InputError> check_share_flags(const ReadFlags& flags, const ShareFlags& share) {
    const auto reject = [](std::string what, std::string hint) {
        return Unexpected{InputError{"--share", std::move(what), {}, std::move(hint)}};
    };
    if (!share.group) return reject("missing, but --acknowledge needs it", "add --share GROUP");
    if (share.group->empty()) return reject("empty", "give the group a name");
    if (flags.member != MemberFlags{})
        return reject("cannot be used with --group or its options", "choose one kind of group");
    if (flags.is_from_beginning || !flags.partitions.empty() || !flags.offset.empty() ||
        flags.from_time_ms) {
        return reject(
            "the group has one start for all its members",
            fmt::format(
                "set it with: glasslog group reset {} --share --topic {} --to-earliest --execute",
                *share.group,
                flags.topic));
    }
    if (flags.stops_at_end)
        return reject("a queue has no last record", "use --max-messages or --timeout");
    if (!flags.isolation) return {};
    return reject(
        "the group has one isolation level for all its members",
        fmt::format("set it with: glasslog config set --group {} share.isolation.level={}",
                    *share.group,
                    *flags.isolation));
}

client::AcknowledgeType acknowledge_type(const ShareFlags& share) {
    if (share.acknowledge == "release") return client::AcknowledgeType::release;
    return share.acknowledge == "reject" ? client::AcknowledgeType::reject
                                         : client::AcknowledgeType::accept;
}

class Working {
public:
    Working(Session& session, const ReadFlags& flags, const ShareFlags& share)
        : session_(session),
          flags_(flags),
          share_(share),
          consumer_(
              session.runtime(), session.config(), {*share.group, {flags.topic}, share_poll_wait}) {
    }

    ExitCode run(const SharedSink& sink) {
        session_.node().on_terminate([this] { is_interrupted_ = true; });
        const ExitCode code = loop(sink);
        ignore(session_.wait<void>(
                   [&](auto done) { consumer_.close([done]() mutable { done({}); }); }),
               "the brokers release the records when the connections close");
        if (unconfirmed_count_ == 0) return code;
        print_notice("glasslog consume: {} may be delivered again: {}\n",
                     counted(unconfirmed_count_, "record"),
                     last_error_);
        return code == ExitCode::done ? ExitCode::failed : code;
    }

private:
    Instant now() const { return session_.runtime().clock.now(); }

    ExitCode loop(const SharedSink& sink) {
        std::uint64_t left = flags_.messages_max.value_or(UINT64_MAX);
        Instant progress_at = now();
        while (!is_interrupted_ && left > 0) {
            const std::size_t count =
                std::min<std::uint64_t>({left, flags_.poll_records_max, shared_per_poll_max});
            const auto shared = session_.wait<client::ShareConsumer::Records>(
                [&](auto done) { consumer_.poll(count, share_poll_wait, std::move(done)); });
            if (!shared) return fail("consume", shared.error(), flags_.client);
            if (!deliver(*shared, sink)) return ExitCode::failed;
            left -= shared->size();
            if (!shared->empty()) progress_at = now();
            if (now() - progress_at >= Duration::seconds(2)) explain_silence();
            if ((now() - progress_at).milliseconds() < flags_.timeout_ms.value_or(INT64_MAX))
                continue;
            if (consumer_.heartbeat_error())
                return fail("consume", *consumer_.heartbeat_error(), flags_.client);
            if (const auto error = consumer_.storage_error())
                return fail("consume", *error, flags_.client);
            if (!flags_.messages_max) return ExitCode::done;
            print_notice("glasslog consume: only {} of {} records arrived\n",
                         *flags_.messages_max - left,
                         *flags_.messages_max);
            return ExitCode::failed;
        }
        return is_interrupted_ ? ExitCode::interrupted : ExitCode::done;
    }

    bool deliver(const client::ShareConsumer::Records& shared, const SharedSink& sink) {
        if (shared.empty()) return true;
        has_explained_ = true;
        std::vector<client::ConsumedRecord> records;
        std::vector<std::int16_t> delivery_counts;
        for (const client::SharedRecord& one : shared) {
            records.push_back(one.record);
            delivery_counts.push_back(one.delivery_count);
        }
        if (!sink(records, delivery_counts)) return false;
        for (const client::SharedRecord& one : shared) {
            ++unconfirmed_count_;
            consumer_.acknowledge(one,
                                  acknowledge_type(share_),
                                  [this](const Expected<void, client::ClientError>& result) {
                                      if (result) --unconfirmed_count_;
                                      if (!result) last_error_ = result.error().text();
                                  });
        }
        return true;
    }

    void explain_silence() {
        if (const auto error = consumer_.storage_error()) {
            if (std::exchange(has_reported_storage_, true)) return;
            print_notice(
                "glasslog consume: {}\n  its leader could not read its disk, or the store of a "
                "tiered topic; the log of that broker has the cause\n",
                error->text());
            return;
        }
        if (std::exchange(has_explained_, true)) return;
        if (const auto& error = consumer_.heartbeat_error()) {
            print_notice("glasslog consume: not in group {} yet: {}\n",
                         *share_.group,
                         error->text());
        } else if (!consumer_.has_assignment()) {
            print_notice(
                "glasslog consume: group {} has no partitions yet; if this lasts, see the "
                "log of its coordinator: {}\n",
                *share_.group,
                "__share_group_state may lack brokers");
        } else {
            print_notice(
                "glasslog consume: waiting for records; a new share group skips the existing ones\n"
                "  to get them, stop all members and run: glasslog group reset {} --to-earliest "
                "--execute\n",
                *share_.group);
        }
    }

    Session& session_;
    const ReadFlags& flags_;
    const ShareFlags& share_;
    std::size_t unconfirmed_count_ = 0;
    std::string last_error_ = "interrupted";
    bool has_explained_ = false;
    bool has_reported_storage_ = false;
    bool is_interrupted_ = false;
    client::ShareConsumer consumer_;
};

}  // namespace

void add_share_flags(CLI::App& command, ShareFlags& flags) {
    command.add_option(
        "--share GROUP",
        flags.group,
        "Read the topic as a queue: each record goes to one member of this share group");
    command
        .add_option("--acknowledge TYPE",
                    flags.acknowledge,
                    "With --share: accept each record (default), release it for another delivery, "
                    "or reject it")
        ->check(CLI::IsMember({"accept", "release", "reject"}));
}

ExitCode work_on_records(const ReadFlags& flags, const ShareFlags& share, const SharedSink& sink) {
    auto cluster = cluster_config(flags.client);
    if (!cluster) return complain("consume", cluster.error());
    if (const auto checked = check_share_flags(flags, share); !checked)
        return complain("consume", checked.error());
    cluster->client_id = flags.client.client_id.value_or("console-share-consumer");
    Session session(*cluster);
    {
        client::Admin admin(session.runtime(), session.config());
        const auto topic = session.wait<client::TopicView>(
            [&](auto done) { admin.describe_topic(flags.topic, std::move(done)); });
        if (!topic) return fail("consume", topic.error(), flags.client);
    }
    return Working(session, flags, share).run(sink);
}

}  // namespace glasslog::cli
