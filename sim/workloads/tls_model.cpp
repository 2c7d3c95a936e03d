#include "sim/workloads/tls_model.hpp"

#include "core/base/random.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/security.hpp"

#include <algorithm>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr std::uint8_t tls_hello = 22;
constexpr std::uint8_t tls_data = 23;
constexpr std::size_t tls_word_bytes = 8;  // the size of a nonce, a time or a tag

Bytes tls_record(std::uint8_t type, ByteView body) {
    std::vector<std::uint8_t> record;
    append_be(record, static_cast<std::int32_t>(body.size() + 1));
    record.push_back(type);
    record.insert(record.end(), body.begin(), body.end());
    return Bytes::from(std::move(record));
}

// The cipher is its own inverse.
std::vector<std::uint8_t> tls_cipher(StableHash stream, ByteView bytes) {
    std::vector<std::uint8_t> out(bytes.begin(), bytes.end());
    std::uint64_t word = 0;
    for (std::size_t i = 0; i < out.size(); ++i, word >>= 8) {
        if (i % tls_word_bytes == 0) word = stream.add(word).value();
        out[i] = static_cast<std::uint8_t>(out[i] ^ word);
    }
    return out;
}

class TlsModel final : public LayeredConnection {
public:
    TlsModel(ConnectionPtr inner, const runtime::Runtime& runtime, Certificate own)
        : LayeredConnection(std::move(inner)),
          runtime_(runtime),
          own_(std::move(own)),
          nonce_(runtime.random.draw("tls", "")) {
        if (listener().empty()) send_hello();
        read_on();
    }

    void read(std::size_t max, ReadDone done) override {
        read_bytes_max_ = max;
        reader_ = std::move(done);
        if (!has_result()) return read_on();
        runtime_.executor.post(gate_.wrap([this] { deliver(); }));
    }

    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override {
        waiting_bytes_ += payload.size();
        waiting_.push_back({payload.flatten(), tag, std::move(done)});
        flush();
    }

    void close() override {
        is_closing_ = true;
        if (waiting_.empty()) LayeredConnection::close();
    }

    std::size_t write_queue_bytes() const override {
        return waiting_bytes_ + LayeredConnection::write_queue_bytes();
    }

    bool is_in_handshake() const override { return !key_; }

    std::optional<std::string> peer_subject() const override { return subject_; }

private:
    struct Write {
        Bytes bytes;
        runtime::MessageTag tag;
        WriteDone done;
    };

    // Each record has its own stream, so one that is repeated, moved or sent back has a wrong tag.
    StableHash stream(bool is_from_client, std::uint64_t number) const {
        return StableHash().add(*key_).add(2 * number + (is_from_client ? 1 : 0));
    }

    void send_hello() {
        std::vector<std::uint8_t> body;
        append_be(body, nonce_);
        append_be(body, own_.ends_at_ms);
        body.insert(body.end(), own_.subject.begin(), own_.subject.end());
        LayeredConnection::write(tls_record(tls_hello, body), {}, [](const auto& /*result*/) {});
    }

    // Writes wait for the handshake, and fail with it.
    void flush() {
        if (!key_ && !end_) return;
        waiting_bytes_ = 0;
        for (Write& one : std::exchange(waiting_, {})) {
            if (key_) {
                seal(std::move(one));
                continue;
            }
            runtime_.executor.post(gate_.wrap([this, done = std::move(one.done)]() mutable {
                done(Unexpected{*end_ ? failure("no handshake") : end_->error()});
            }));
        }
        if (is_closing_) LayeredConnection::close();
    }

    void seal(Write one) {
        StableHash hash = stream(listener().empty(), sent_count_++);
        std::vector<std::uint8_t> body = tls_cipher(hash, one.bytes.view());
        append_be(body, hash.add(ByteView(body)).value());
        LayeredConnection::write(tls_record(tls_data, body), one.tag, std::move(one.done));
    }

    bool has_result() const { return !plain_.empty() || end_; }

    void read_on() {
        if (std::exchange(is_reading_, true)) return;
        LayeredConnection::read(
            rpc::read_bytes_usual,
            gate_.wrap([this](Expected<Bytes, IoError> chunk) { receive(std::move(chunk)); }));
    }

    void receive(Expected<Bytes, IoError> chunk) {
        is_reading_ = false;
        const bool was_in_handshake = !key_;
        if (chunk && !chunk->empty()) {
            records_.append(*std::move(chunk));
        } else {
            end_.emplace(std::move(chunk));
        }
        while (!end_) {
            const rpc::FrameBuffer::Next next = records_.next();
            if (std::holds_alternative<rpc::FrameBuffer::NeedsMore>(next)) break;
            const Bytes* const record = std::get_if<Bytes>(&next);
            const bool is_valid =
                record != nullptr && (key_ ? open(record->view()) : take_hello(record->view()));
            if (!is_valid) fail("");
        }
        if (was_in_handshake) flush();
        if (reader_ && has_result()) return deliver();
        if (!end_ && (reader_ || !key_)) read_on();
    }

    // Both return false for a record that is not what the peer has sent.
    bool take_hello(ByteView record) {
        constexpr std::size_t subject_at = 1 + 2 * tls_word_bytes;
        if (record.size() < subject_at || record[0] != tls_hello) return false;
        const std::string subject(as_text(record.subspan(subject_at)));
        const auto ends_at_ms = load_be<std::int64_t>(&record[1 + tls_word_bytes]);
        if (!subject.empty() && ends_at_ms < runtime_.clock.wall().milliseconds()) {
            fail(subject);
            return true;
        }
        if (!subject.empty()) subject_ = subject;
        if (!listener().empty()) send_hello();
        key_ = nonce_ + load_be<std::uint64_t>(&record[1]);
        return true;
    }

    bool open(ByteView record) {
        if (record.size() < 1 + tls_word_bytes || record[0] != tls_data) return false;
        const ByteView body = record.subspan(1, record.size() - 1 - tls_word_bytes);
        const StableHash hash = stream(!listener().empty(), received_count_++);
        const auto tag = load_be<std::uint64_t>(&record[1 + body.size()]);
        if (StableHash(hash).add(body).value() != tag) return false;
        plain_.append(Bytes::from(tls_cipher(hash, body)));
        return true;
    }

    IoError failure(const std::string& why) const {
        return {IoCode::failed, peer().text(), 0, "TLS: " + why};
    }

    void fail(const std::string& expired) {
        const auto connection = static_cast<std::int64_t>(id());
        trace::emit(runtime_.trace, trace::kinds::TlsFailed{connection, expired});
        end_.emplace(
            Unexpected{failure(expired.empty() ? "a record was changed"
                                               : "the certificate " + expired + " has expired")});
    }

    // The reader may destroy this connection.
    void deliver() {
        ReadDone done = std::exchange(reader_, {});
        if (plain_.empty()) return done(*end_);
        const Bytes all = plain_.flatten();
        const std::size_t count = std::min(all.size(), read_bytes_max_);
        plain_ = all.slice(count, all.size() - count);
        done(all.slice(0, count));
    }

    runtime::Runtime runtime_;
    Certificate own_;
    std::uint64_t nonce_;
    std::optional<std::uint64_t> key_;
    std::optional<std::string> subject_;

    std::vector<Write> waiting_;
    std::size_t waiting_bytes_ = 0;
    std::uint64_t sent_count_ = 0;
    bool is_closing_ = false;

    rpc::FrameBuffer records_{INT32_MAX};
    std::uint64_t received_count_ = 0;
    Payload plain_;
    std::optional<Expected<Bytes, IoError>> end_;  // what reads return after plain_
    ReadDone reader_;
    std::size_t read_bytes_max_ = 0;
    bool is_reading_ = false;
    runtime::Gate gate_;
};

}  // namespace

ConnectionPtr with_tls(ConnectionPtr inner, const runtime::Runtime& runtime, Certificate own) {
    return std::make_unique<TlsModel>(std::move(inner), runtime, std::move(own));
}

bool is_tls_data(ByteView message) {
    return message.size() >= tls_header_bytes + tls_word_bytes &&
           message[tls_header_bytes - 1] == tls_data;
}

}  // namespace glasslog::sim
