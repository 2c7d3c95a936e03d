// floor: what the batches of a load cost a program that does only the unavoidable.
//
//   floor MODE SCRATCH RATE PEM SEGMENT...
//
// MODE is one of these:
//   store     receive each batch, check its CRC, decompress it, append it to a file, and reply
//   serve     read each batch from its segment, check its CRC, and send it
//   cold      the same, after the segments have left the page cache
//   forward   send each batch from memory, as to a follower
//
// RATE is in records a second, and 0 means no limit. PEM has a key and a certificate for TLS, or is
// "-". It prints CPU seconds; those of the peer, which is a child process, do not count.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <isa-l/crc.h>
#include <lz4frame.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <span>
#include <string>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <vector>
#include <zlib.h>
#include <zstd.h>

namespace {

using Buffer = std::vector<unsigned char>;
using Span = std::span<unsigned char>;

constexpr std::size_t buffer_bytes = 8 << 20;
constexpr std::size_t read_ahead_bytes = 16 << 10;
constexpr std::size_t reply_bytes = 50;
// Positions in a batch (core/protocol/batch/record_batch.hpp).
constexpr std::size_t length_at = 8;
constexpr std::size_t crc_at = 17;
constexpr std::size_t attributes_at = 21;
constexpr std::size_t record_count_at = 57;
constexpr std::size_t records_at = 61;

void require(bool fact, const char* doing) {
    if (fact) return;
    std::fprintf(stderr, "floor: cannot %s\n", doing);
    std::exit(1);
}

std::uint32_t number_at(Span bytes, std::size_t at) {
    std::uint32_t number = 0;
    std::memcpy(&number, &bytes[at], sizeof number);
    return ntohl(number);
}

struct Segment {
    int file = -1;
    int copy = -1;  // where `store` appends
    Buffer content;
};

struct Batch {
    const Segment* segment;
    std::size_t position;
    Span bytes;
};

Segment load_segment(const char* path, const char* scratch) {
    Segment segment{open(path, O_RDONLY), open(scratch, O_TMPFILE | O_WRONLY, 0600), {}};
    require(segment.file >= 0 && segment.copy >= 0, "open a segment and its copy");
    Buffer& content = segment.content;
    content.resize(lseek(segment.file, 0, SEEK_END));
    require(pread(segment.file, content.data(), content.size(), 0) == std::ssize(content), "read");
    return segment;
}

// The partitions take turns, as in the load.
std::vector<Batch> batches_of(std::vector<Segment>& segments) {
    std::vector<Batch> batches;
    for (Segment& one : segments) {
        for (std::size_t at = 0; at < one.content.size(); at += batches.back().bytes.size()) {
            const std::size_t size = length_at + 4 + number_at(one.content, at + length_at);
            require(size <= std::min(one.content.size() - at, buffer_bytes / 2), "parse a batch");
            batches.push_back({&one, at, Span(one.content).subspan(at, size)});
        }
    }
    std::ranges::stable_sort(batches, {}, &Batch::position);
    return batches;
}

class Stream {
public:
    Stream(int socket, const std::string& pem, int (*handshake)(SSL*)) : socket_(socket) {
        const int yes = 1;
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
        if (pem == "-") return;
        tls_ = SSL_new(SSL_CTX_new(TLS_method()));
        SSL_use_certificate_chain_file(tls_, pem.c_str());
        SSL_use_PrivateKey_file(tls_, pem.c_str(), SSL_FILETYPE_PEM);
        SSL_set_read_ahead(tls_, 1);
        SSL_set_default_read_buffer_len(tls_, 256 << 10);
        SSL_set_fd(tls_, socket);
        require(handshake(tls_) == 1, "complete the handshake of TLS");
    }

    std::size_t receive(Span into) {
        const auto count = tls_ ? SSL_read(tls_, into.data(), into.size())
                                : read(socket_, into.data(), into.size());
        require(count > 0, "receive");
        return count;
    }

    void send(Span bytes) {
        const auto count = tls_ ? SSL_write(tls_, bytes.data(), bytes.size())
                                : write(socket_, bytes.data(), bytes.size());
        require(count == std::ssize(bytes), "send");
    }

    void discard_until_closed() {
        Buffer buffer(256 << 10);
        while (read(socket_, buffer.data(), buffer.size()) > 0) {
        }
    }

private:
    int socket_;
    SSL* tls_ = nullptr;
};

// It uses the broker's libraries, with one buffer and one context for all batches.
class Decompressor {
public:
    Decompressor() {
        inflateInit2(&gzip_, MAX_WBITS + 16);
        inflateValidate(&gzip_, 0);
        LZ4F_createDecompressionContext(&lz4_, LZ4F_VERSION);
    }

    bool accepts(Span batch) {
        enum Codec { none, gzip, snappy, lz4, zstd };

        unsigned char* const in = &batch[records_at];
        std::size_t in_bytes = batch.size() - records_at;
        std::size_t out_bytes = out_.size();
        const int codec = batch[attributes_at + 1] & 7;
        if (codec == lz4)
            return LZ4F_decompress(lz4_, out_.data(), &out_bytes, in, &in_bytes, nullptr) == 0;
        if (codec == zstd)
            return !ZSTD_isError(ZSTD_decompressDCtx(zstd_, out_.data(), out_bytes, in, in_bytes));
        if (codec != gzip) return codec == none;
        inflateReset(&gzip_);
        gzip_.next_in = in;
        gzip_.avail_in = in_bytes;
        gzip_.next_out = out_.data();
        gzip_.avail_out = out_bytes;
        return inflate(&gzip_, Z_FINISH) == Z_STREAM_END &&
               htonl(crc32_gzip_refl(0, out_.data(), gzip_.total_out)) ==
                   number_at(batch, batch.size() - 8);
    }

private:
    Buffer out_ = Buffer(buffer_bytes);
    z_stream gzip_{};
    LZ4F_dctx* lz4_ = nullptr;
    ZSTD_DCtx* zstd_ = ZSTD_createDCtx();
};

void check_crc(Span batch) {
    const std::uint32_t crc =
        ~crc32_iscsi(&batch[attributes_at], batch.size() - attributes_at, ~0U);
    require(crc == number_at(batch, crc_at), "confirm a CRC");
}

// Batches that arrive together share one reply.
void store(Stream& stream, const std::vector<Batch>& batches, Span buffer, Decompressor& codecs) {
    Buffer reply(reply_bytes);
    Span held = buffer.first(0);
    for (const Batch& batch : batches) {
        const std::size_t size = batch.bytes.size();
        if (held.size() < size) {
            stream.send(reply);
            std::memmove(buffer.data(), held.data(), held.size());
        }
        while (held.size() < size) {
            const Span room = buffer.first(size + read_ahead_bytes).subspan(held.size());
            held = buffer.first(held.size() + stream.receive(room));
        }
        check_crc(held.first(size));
        require(codecs.accepts(held.first(size)), "decompress");
        require(write(batch.segment->copy, held.data(), size) == std::ssize(batch.bytes), "append");
        held = held.subspan(size);
    }
}

void serve(Stream& stream, const std::vector<Batch>& batches, Span buffer) {
    for (const Batch& batch : batches) {
        const Span bytes = buffer.first(batch.bytes.size());
        require(pread(batch.segment->file, bytes.data(), bytes.size(), batch.position) ==
                    std::ssize(bytes),
                "read");
        check_crc(bytes);
        stream.send(bytes);
    }
}

void forward(Stream& stream, const std::vector<Batch>& batches, int rate) {
    auto due = std::chrono::steady_clock::now();
    for (const Batch& batch : batches) {
        if (rate > 0)
            std::this_thread::sleep_until(due += number_at(batch.bytes, record_count_at) *
                                                 std::chrono::nanoseconds(1'000'000'000 / rate));
        stream.send(batch.bytes);
    }
}

std::pair<int, int> connect_over_loopback() {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    require(bind(listener, generic, size) == 0 && listen(listener, 1) == 0 &&
                getsockname(listener, generic, &size) == 0 && connect(client, generic, size) == 0,
            "connect");
    return {accept(listener, nullptr, nullptr), client};
}

}  // namespace

int main(int argc, char** argv) {
    const std::string mode = argc > 5 ? argv[1] : "";
    require(mode == "store" || mode == "serve" || mode == "cold" || mode == "forward",
            "read the arguments: store|serve|cold|forward SCRATCH RATE PEM SEGMENT...");
    std::vector<Segment> segments;
    for (int i = 5; i < argc; ++i) {
        const int file = segments.emplace_back(load_segment(argv[i], argv[2])).file;
        if (mode == "cold")
            require(fsync(file) == 0 && posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED) == 0,
                    "evict");
    }
    const std::vector<Batch> batches = batches_of(segments);
    const auto [server, client] = connect_over_loopback();
    if (fork() == 0) {
        close(server);
        Stream stream(client, argv[4], SSL_connect);
        const std::jthread reader([&] { stream.discard_until_closed(); });
        if (mode == "store") forward(stream, batches, std::atoi(argv[3]));
        return 0;
    }
    close(client);
    Stream stream(server, argv[4], SSL_accept);
    Buffer buffer(buffer_bytes);
    Decompressor codecs;
    const std::clock_t began = std::clock();
    if (mode == "store") store(stream, batches, buffer, codecs);
    if (mode == "serve" || mode == "cold") serve(stream, batches, buffer);
    if (mode == "forward") forward(stream, batches, 0);
    std::printf("%f\n", static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC);
    close(server);
    wait(nullptr);
}
