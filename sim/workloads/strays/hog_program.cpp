#include "sim/workloads/strays/hog_program.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/base/random.hpp"
#include "core/protocol/frame.hpp"

#include <utility>

namespace glasslog::sim {

// The zeros after the length begin a Produce.
HogProgram::HogProgram(const runtime::Runtime& runtime,
                       std::vector<runtime::Endpoint> brokers,
                       const HogLoad& load)
    : runtime_(runtime), brokers_(std::move(brokers)), load_(load) {
    if (load.request_bytes == 0) return;
    std::vector<std::uint8_t> bytes(protocol::length_prefix_size +
                                    static_cast<std::size_t>(load.request_bytes) - 1);
    store_be(bytes.data(), static_cast<std::int32_t>(load.request_bytes));
    unfinished_request_ = Bytes::from(std::move(bytes));
}

HogProgram::~HogProgram() {
    clear_in_order(connections_);
}

// A load that restarts after the end of the run is finished before it starts.
void HogProgram::start() {
    if (!is_finished_) begin_round();
}

void HogProgram::finish() {
    is_finished_ = true;
    end_round();
}

void HogProgram::end_round() {
    ++round_;
    timer_.cancel();
    clear_in_order(connections_);
}

void HogProgram::begin_round() {
    end_round();
    const auto& broker = brokers_[below(runtime_.random.draw("hog", ""), brokers_.size())];
    const auto connected = [this, round = round_](Expected<ConnectionPtr, IoError> connection) {
        if (connection && round == round_) hold(*std::move(connection));
    };
    for (std::int64_t left = load_.connection_count; left > 0; --left)
        runtime_.transport.connect(broker, gate_.wrap(connected));
    timer_ = runtime_.executor.at(runtime_.clock.now() + load_.every, [this] { begin_round(); });
}

void HogProgram::hold(ConnectionPtr connection) {
    if (!unfinished_request_.empty())
        connection->write(Payload(unfinished_request_), {}, [](const Expected<void, IoError>&) {});
    connections_.push_back(std::move(connection));
}

}  // namespace glasslog::sim
