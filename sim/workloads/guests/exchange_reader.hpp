#pragma once

// ExchangeReader: decodes the requests of one process of a guest and their responses. It writes
// what they mean into the History, and emits the events that our own clients emit, so that
// properties and pictures treat a guest like a load. It ignores what it cannot decode.

#include "core/protocol/frame.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "sim/history/history.hpp"
#include "sim/workloads/stage_reporter.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

// A request that waits for its response.
struct OpenExchange {
    protocol::RequestHeader header;
    bool expects_response = true;
    std::map<TopicPartition, std::vector<std::size_t>> records = {};  // a Produce has these
    std::string group = {};
    std::map<TopicPartition, Offset> offsets = {};  // a commit has these
    std::string transactional_id = {};  // a TxnOffsetCommit or a committing EndTxn has it
};

class ExchangeReader {
public:
    ExchangeReader(const std::string& guest,
                   History& history,
                   runtime::Trace& sink,
                   StageReporter reporter)
        : history_(history),
          activity_(history.guests().guests[guest]),
          sink_(sink),
          reporter_(reporter) {}

    OpenExchange see_request(const protocol::RequestFrame& request);

    // `frame` lacks its length.
    void see_response(const OpenExchange& exchange, const Bytes& frame);

    // The request gets no response, because its connection has ended.
    void abandon(const OpenExchange& exchange);

private:
    void see_produce(const protocol::ProduceRequest& request, OpenExchange& exchange);
    std::vector<std::size_t> see_batches(const TopicPartition& partition,
                                         const Bytes& batches,
                                         std::int16_t acks);
    void see_produced(const protocol::ProduceResponse& response, const OpenExchange& exchange);
    void acknowledge(const TopicPartition& partition,
                     const std::vector<std::size_t>& numbers,
                     Offset base);
    void see_fetch(const protocol::FetchRequest& request);
    void see_fetched(const TopicPartition& partition,
                     const protocol::FetchResponse::Partition& fetched);
    void see_commit(const auto& request, OpenExchange& exchange);
    void see_committed(const auto& response, const OpenExchange& exchange);
    void see_transaction_committed(const std::string& transactional_id);
    void see_member(const std::string& group, const std::string& member);
    void see_administration(const protocol::RequestFrame& request);
    void want_topic(const std::string& name);
    void recognize(trace::NodeRole role);
    TopicPartition partition_named(const std::string& name, const Uuid& id, PartitionIndex index);

    History& history_;
    GuestActivity& activity_;
    runtime::Trace& sink_;
    StageReporter reporter_;
    std::map<Uuid, std::string> topic_names_;
    std::set<trace::NodeRole> roles_;
    std::map<std::string, std::set<std::string>> members_;  // by group

    // The offsets of open transactions, by transactional id and then by group.
    std::map<std::string, std::map<std::string, std::map<TopicPartition, Offset>>> open_offsets_;
};

}  // namespace glasslog::sim
