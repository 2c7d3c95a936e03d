#pragma once

// What backup and restore share: options, blocking calls that outlast an election, and the output.

#include "cli/client/backup/archive.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

namespace glasslog::cli::backup {

using client::TopicPartition;
using protocol::ConfigResourceType;
using protocol::WireError;

struct JobFlags {
    ClientFlags client;
    std::string directory;
    std::vector<std::string> topics;
    std::int64_t wait_ms = 90'000;  // longer than the default transaction.timeout.ms
    bool is_json = false;
};

void add_job_flags(CLI::App& command, JobFlags& flags);

Result<> check_code(WireError code, const std::string& subject);

template <typename T>
bool has_code(const Result<T>& result, WireError code) {
    return !result && result.error().request && result.error().request->code == code;
}

// The brokers fill these topics themselves, with ids and offsets that fit no other cluster.
bool is_of_brokers(const client::TopicView& topic);

class Job {
public:
    Job(const JobFlags& flags, SessionConfig config) : session(std::move(config)), flags_(flags) {}

    // Calls a function of core/client, and waits for its callback.
    template <typename T = void>
    Result<T> once(auto function, auto&&... arguments) {
        auto result = session.wait<T>(
            [&](auto done) { std::invoke(function, arguments..., std::move(done)); });
        if (!result) return Unexpected{result.error()};
        if constexpr (std::is_void_v<T>)
            return {};
        else
            return std::move(*result);
    }

    // Repeats `attempt` with new metadata after each retriable error, for at most --wait.
    auto persist(auto attempt) {
        const Instant start = session.runtime().clock.now();
        for (;;) {
            auto result = attempt();
            if (result || !prepare_retry(result.error(), start)) return result;
        }
    }

    template <typename T = void>
    Result<T> call(auto function, auto&&... arguments) {
        return persist([&] { return once<T>(function, arguments...); });
    }

    // Sends a request once, to any broker if `node` is no_node.
    template <typename Request, typename Response = typename Request::Response>
    Result<Response> send(NodeId node, const Request& request) {
        std::optional<Expected<rpc::Answered<Response>, rpc::RpcError>> answer;
        cluster.send<Response>(node,
                               request,
                               {.timeout = session.config().request_timeout},
                               [&](auto given) { answer.emplace(std::move(given)); });
        session.node().run_until([&] { return answer.has_value(); });
        if (!*answer) return Unexpected{client::from_rpc(answer->error())};
        Response& response = (*answer)->response;
        if (response.throttle_time_ms > 0)
            session.pause(Duration::milliseconds(response.throttle_time_ms));
        return std::move(response);
    }

    Result<NodeId> leader_of(const TopicPartition& partition) const;
    Result<std::vector<client::TopicView>> list_topics();
    Result<std::vector<client::ConfigEntry>> describe(const client::ConfigResource& resource);
    Result<std::vector<client::ListedOffset>> list_offsets(
        const std::vector<TopicPartition>& partitions, std::int64_t timestamp);

    // Prints a line to standard error, unless the last one is only seconds old.
    void progress(const std::string& text);

    Session session;
    client::Admin admin{session.runtime(), session.config()};
    client::Cluster& cluster = admin.cluster();
    client::Retries retries{cluster};
    Manifest manifest;

private:
    bool prepare_retry(const Failure& failure, Instant start);

    const JobFlags& flags_;
    Instant printed_ = session.runtime().clock.now();
};

// Runs `work`, and prints its failure, or `outcome` and a summary of the manifest.
ExitCode run_job(const std::string& command,
                 std::string_view outcome,
                 const JobFlags& flags,
                 const std::function<Result<>(Job&)>& work);

}  // namespace glasslog::cli::backup
