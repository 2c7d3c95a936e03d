#include "core/zookeeper/client/four_letter_query.hpp"

namespace glasslog::zookeeper {

FourLetterQuery::FourLetterQuery(const runtime::Runtime& runtime,
                                 FourLetterRequest request,
                                 Done done)
    : request_(std::move(request)), done_(std::move(done)) {
    timer_ = runtime.executor.at(runtime.clock.now() + request_.timeout, [this] {
        finish(Unexpected{IoError{IoCode::timed_out, request_.server.text()}});
    });
    using Connected = Expected<std::unique_ptr<runtime::Connection>, IoError>;
    runtime.transport.connect(request_.server, gate_.wrap([this](Connected connected) {
        if (!connected) return finish(Unexpected{connected.error()});
        connection_ = std::move(*connected);
        connection_->write(Bytes::copy_of(as_bytes(request_.word)), {}, [](const auto& written) {
            ignore(written, "the read fails, too");
        });
        read();
    }));
}

void FourLetterQuery::read() {
    connection_->read(64U << 10, [this](Expected<Bytes, IoError> bytes) {
        if (!bytes) return finish(Unexpected{bytes.error()});
        if (bytes->empty()) return finish(std::move(answer_));
        answer_ += as_text(bytes->view());
        if (answer_.size() <= request_.answer_bytes_max) return read();
        finish(
            Unexpected{IoError{IoCode::full, request_.server.text(), 0, "the answer is too long"}});
    });
}

void FourLetterQuery::finish(Expected<std::string, IoError> result) {
    gate_.close();
    timer_.cancel();
    if (connection_) connection_->close();
    connection_.reset();
    std::exchange(done_, {})(std::move(result));
}

}  // namespace glasslog::zookeeper
