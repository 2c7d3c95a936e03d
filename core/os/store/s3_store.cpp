#include "core/os/store/s3_store.hpp"

#include "core/base/check.hpp"
#include "core/os/io_error.hpp"
#include "core/os/process.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <curl/curl.h>
#include <fcntl.h>
#include <mutex>
#include <openssl/evp.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

using CurlHandle = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;

constexpr std::size_t s3_document_bytes_max = 4 << 20;  // an error, or a page of a list
constexpr long s3_buffer_bytes = 256 << 10;

// One request and its response.
struct S3Exchange {
    StoreProgress& progress;
    std::string url;
    const char* method = "GET";
    runtime::ByteRange range;  // max_bytes is 0 except for GET

    // The body of the request: bytes, or an open file.
    Bytes bytes;
    Descriptor file;
    off_t size = 0;
    off_t position = 0;

    CURL* curl = nullptr;
    curl_off_t moved_bytes = 0;
    long status = 0;
    std::vector<std::uint8_t> response;

    bool is_success() const { return status / 100 == 2; }
};

std::size_t read_request_body(char* out, std::size_t, std::size_t room, void* context) {
    S3Exchange& exchange = *static_cast<S3Exchange*>(context);
    const auto count = std::min(room, static_cast<std::size_t>(exchange.size - exchange.position));
    if (count == 0) return 0;
    auto got = static_cast<ssize_t>(count);
    if (exchange.file) {
        got = ::pread(exchange.file.get(), out, count, exchange.position);
    } else {
        std::memcpy(out, exchange.bytes.data() + exchange.position, count);
    }
    if (got <= 0) return CURL_READFUNC_ABORT;
    exchange.position += got;
    return static_cast<std::size_t>(got);
}

// libcurl sends a request again if the server had closed the connection that it has reused.
int rewind_request_body(void* context, curl_off_t position, int) {
    static_cast<S3Exchange*>(context)->position = position;
    return CURL_SEEKFUNC_OK;
}

std::size_t append_response(char* bytes, std::size_t, std::size_t count, void* context) {
    S3Exchange& exchange = *static_cast<S3Exchange*>(context);
    curl_easy_getinfo(exchange.curl, CURLINFO_RESPONSE_CODE, &exchange.status);
    const bool is_object = exchange.is_success() && exchange.range.max_bytes > 0;
    const std::size_t limit = is_object ? exchange.range.max_bytes : s3_document_bytes_max;
    if (exchange.response.size() + count > limit) return 0;
    curl_off_t length = -1;
    curl_easy_getinfo(exchange.curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
    if (length > 0) exchange.response.reserve(std::min(limit, static_cast<std::size_t>(length)));
    const ByteView view = as_bytes({bytes, count});
    exchange.response.insert(exchange.response.end(), view.begin(), view.end());
    return count;
}

// libcurl calls it at least once a second.
int report_transfer(void* context, curl_off_t, curl_off_t received, curl_off_t, curl_off_t sent) {
    S3Exchange& exchange = *static_cast<S3Exchange*>(context);
    if (std::exchange(exchange.moved_bytes, received + sent) != received + sent)
        exchange.progress.advance();
    return exchange.progress.is_cancelled() ? 1 : 0;
}

// The signature covers this hash, so the server rejects a body that was changed on its way.
Expected<std::string, IoError> hash_request_body(S3Exchange& exchange) {
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> hash(EVP_MD_CTX_new(),
                                                                       EVP_MD_CTX_free);
    bool is_good = hash && EVP_DigestInit(hash.get(), EVP_sha256()) == 1;
    std::vector<char> buffer(static_cast<std::size_t>(std::min(exchange.size, s3_buffer_bytes)));
    while (is_good && exchange.position < exchange.size) {
        const std::size_t count = read_request_body(buffer.data(), 1, buffer.size(), &exchange);
        is_good = count != CURL_READFUNC_ABORT && !exchange.progress.is_cancelled() &&
                  EVP_DigestUpdate(hash.get(), buffer.data(), count) == 1;
        exchange.progress.advance();
    }
    exchange.position = 0;
    std::array<std::uint8_t, 32> digest{};
    if (is_good && EVP_DigestFinal(hash.get(), digest.data(), nullptr) == 1) return to_hex(digest);
    return Unexpected{IoError{.subject = exchange.url, .detail = "cannot read the local file"}};
}

// The texts of the elements with this name. Those that matter here need no escapes.
std::vector<std::string_view> s3_elements(const S3Exchange& exchange, std::string_view name) {
    const std::string tag = fmt::format("<{}>", name);
    std::vector<std::string_view> found;
    std::string_view rest = as_text(exchange.response);
    for (std::size_t at = rest.find(tag); at != rest.npos; at = rest.find(tag)) {
        rest.remove_prefix(at + tag.size());
        found.push_back(rest.substr(0, rest.find('<')));
    }
    return found;
}

std::string s3_escaped(std::string_view text) {
    const std::unique_ptr<char, decltype(&curl_free)> escaped(
        curl_easy_escape(nullptr, std::string(text).c_str(), 0),
        curl_free);
    return escaped.get();
}

// The <Code> of an error document. Its other elements can repeat credentials.
std::string s3_error_code(const S3Exchange& exchange) {
    const std::vector<std::string_view> codes = s3_elements(exchange, "Code");
    const std::string_view text = codes.empty() ? "" : codes.front().substr(0, 64);
    return {text.begin(),
            std::ranges::find_if(text, [](unsigned char c) { return std::isalnum(c) == 0; })};
}

IoError s3_rejection(const S3Exchange& exchange) {
    const std::string code = s3_error_code(exchange);
    const char* hint = "";
    if (exchange.status == 403) hint = "; check the credentials, their rights, and the clock";
    if (exchange.status / 100 == 3) hint = "; check rsm.config.s3.region and the endpoint";
    if (code == "NoSuchBucket") hint = "; create the bucket, or correct rsm.config.s3.bucket";
    // Another 404 can be that of a proxy, or of a missing bucket.
    return {.code = code == "NoSuchKey" ? IoCode::not_found : IoCode::failed,
            .subject = exchange.url,
            .detail = fmt::format("{} was rejected with HTTP status {}{}{}{}",
                                  exchange.method,
                                  exchange.status,
                                  code.empty() ? "" : " ",
                                  code,
                                  hint)};
}

void set_transfer_options(S3Exchange& exchange) {
    CURL* const curl = exchange.curl;
    curl_easy_setopt(curl, CURLOPT_URL, exchange.url.c_str());
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, exchange.method);
    curl_easy_setopt(curl, CURLOPT_UPLOAD, long{std::string_view(exchange.method) == "PUT"});
    curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, curl_off_t{exchange.size});
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_request_body);
    curl_easy_setopt(curl, CURLOPT_SEEKFUNCTION, rewind_request_body);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append_response);
    curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, report_transfer);
    for (const CURLoption context :
         {CURLOPT_READDATA, CURLOPT_SEEKDATA, CURLOPT_WRITEDATA, CURLOPT_XFERINFODATA})
        curl_easy_setopt(curl, context, &exchange);
    curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(curl, CURLOPT_BUFFERSIZE, s3_buffer_bytes);
    curl_easy_setopt(curl, CURLOPT_UPLOAD_BUFFERSIZE, s3_buffer_bytes);
    if (const auto [position, count] = exchange.range; count > 0) {
        const std::string range = fmt::format("{}-{}", position, position + count - 1);
        curl_easy_setopt(curl, CURLOPT_RANGE, range.c_str());
    }
}

class S3Store final : public BlockingStore {
public:
    explicit S3Store(S3Options options) : options_(std::move(options)) {}

    Expected<void, IoError> put(const std::string& key,
                                const runtime::ObjectContent& content,
                                StoreProgress& progress) override {
        S3Exchange exchange{.progress = progress, .url = url_of(key), .method = "PUT"};
        if (const auto* local = std::get_if<runtime::LocalFile>(&content)) {
            exchange.file = Descriptor(::open(local->path.c_str(), O_RDONLY | O_CLOEXEC));
            exchange.size = exchange.file ? ::lseek(exchange.file.get(), 0, SEEK_END) : -1;
            if (exchange.size < 0) return Unexpected{io_error(errno, local->path, "open")};
        } else {
            exchange.bytes = std::get<Bytes>(content);
            exchange.size = static_cast<off_t>(exchange.bytes.size());
        }
        TRY(perform(exchange));
        if (!exchange.is_success()) return Unexpected{s3_rejection(exchange)};
        return {};
    }

    Expected<Bytes, IoError> get(const std::string& key,
                                 runtime::ByteRange range,
                                 StoreProgress& progress) override {
        S3Exchange exchange{.progress = progress, .url = url_of(key), .range = range};
        TRY(perform(exchange));
        if (exchange.status == 416) return Bytes();  // the range begins at the end, or behind it
        if (!exchange.is_success()) return Unexpected{s3_rejection(exchange)};
        if (exchange.status == 206 || range.position == 0)
            return Bytes::from(std::move(exchange.response));
        return Unexpected{
            IoError{.subject = exchange.url, .detail = "the server ignores the header Range"}};
    }

    Expected<void, IoError> remove(const std::string& key, StoreProgress& progress) override {
        S3Exchange exchange{.progress = progress, .url = url_of(key), .method = "DELETE"};
        TRY(perform(exchange));
        if (exchange.is_success() || s3_error_code(exchange) == "NoSuchKey") return {};
        return Unexpected{s3_rejection(exchange)};
    }

    Expected<runtime::ObjectNames, IoError> list(const std::string& folder,
                                                 StoreProgress& progress) override {
        const std::string prefix = options_.prefix + (folder.empty() ? "" : folder + "/");
        runtime::ObjectNames names;
        std::string continuation;
        for (std::size_t page = 0;
             std::max(page * 100, names.size()) < runtime::listed_name_count_max;
             ++page) {
            // The signature needs sorted parameters, which libcurl 7.88 leaves to its caller.
            S3Exchange exchange{.progress = progress,
                                .url = fmt::format("{}?{}delimiter=%2F&list-type=2&prefix={}",
                                                   options_.bucket_url,
                                                   continuation,
                                                   s3_escaped(prefix))};
            TRY(perform(exchange));
            if (!exchange.is_success() || s3_elements(exchange, "IsTruncated").empty())
                return Unexpected{s3_rejection(exchange)};
            for (std::string_view name : s3_elements(exchange, folder.empty() ? "Prefix" : "Key")) {
                name.remove_prefix(std::min(prefix.size(), name.size()));
                if (!name.empty()) names.emplace_back(name.substr(0, name.find('/')));
            }
            const std::vector<std::string_view> next =
                s3_elements(exchange, "NextContinuationToken");
            if (next.empty() || next.front().empty()) {
                std::ranges::sort(names);
                return names;
            }
            continuation = fmt::format("continuation-token={}&", s3_escaped(next.front()));
        }
        return Unexpected{IoError{IoCode::full, url_of(folder), 0, "it has too many objects"}};
    }

private:
    std::string url_of(const std::string& key) const {
        return options_.bucket_url + options_.prefix + key;
    }

    // An error means that there is no complete response.
    Expected<void, IoError> perform(S3Exchange& exchange) {
        const std::string hash = "x-amz-content-sha256: " + TRY(hash_request_body(exchange));
        const S3Credentials signer = TRY(credentials_.get());
        const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(
            curl_slist_append(nullptr, hash.c_str()),
            curl_slist_free_all);
        if (!signer.session_token.empty()) {
            const std::string token = "x-amz-security-token: " + signer.session_token;
            curl_slist_append(headers.get(), token.c_str());
        }
        std::array<char, CURL_ERROR_SIZE> reason{};
        CurlHandle handle = take_handle();
        exchange.curl = handle.get();
        curl_easy_setopt(handle.get(), CURLOPT_HTTPHEADER, headers.get());
        curl_easy_setopt(handle.get(), CURLOPT_ERRORBUFFER, reason.data());
        set_server_options(handle.get(), signer);
        set_transfer_options(exchange);
        const CURLcode code = curl_easy_perform(handle.get());
        curl_easy_getinfo(handle.get(), CURLINFO_RESPONSE_CODE, &exchange.status);
        keep_handle(std::move(handle));
        // AWS reports an expired token with 400, and an unknown key with 403.
        if (exchange.status == 400 || exchange.status == 403) credentials_.doubt();
        if (code == CURLE_OK) return {};
        const char* text = reason[0] != 0 ? reason.data() : curl_easy_strerror(code);
        if (code == CURLE_WRITE_ERROR) text = "the response is larger than requested";
        return Unexpected{
            IoError{.code = code == CURLE_OPERATION_TIMEDOUT ? IoCode::timed_out : IoCode::failed,
                    .subject = exchange.url,
                    .detail = fmt::format("{} failed: {}", exchange.method, text)}};
    }

    void set_server_options(CURL* curl, const S3Credentials& signer) const {
        // StoreThreads ends a call without any progress earlier.
        const auto stall_seconds = static_cast<long>(options_.stall_max.milliseconds() / 500 + 2);
        curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, ("aws:amz:" + options_.region + ":s3").c_str());
        curl_easy_setopt(curl, CURLOPT_USERNAME, signer.access_key_id.c_str());
        curl_easy_setopt(curl, CURLOPT_PASSWORD, signer.secret_access_key.c_str());
        if (!options_.ca_file.empty())
            curl_easy_setopt(curl, CURLOPT_CAINFO, options_.ca_file.c_str());
        curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
        curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, stall_seconds);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1024L);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, stall_seconds);
    }

    CurlHandle take_handle() {
        const std::lock_guard guard(mutex_);
        if (idle_.empty()) idle_.emplace_back(curl_easy_init(), curl_easy_cleanup);
        CurlHandle handle = std::move(idle_.back());
        idle_.pop_back();
        CHECK(handle != nullptr);
        return handle;
    }

    void keep_handle(CurlHandle handle) {
        curl_easy_reset(handle.get());  // keeps the connection
        const std::lock_guard guard(mutex_);
        idle_.push_back(std::move(handle));
    }

    const S3Options options_;
    RenewedS3Credentials credentials_{options_.credentials};

    std::mutex mutex_;              // guards idle_
    std::vector<CurlHandle> idle_;  // at most one for each thread
};

}  // namespace

std::unique_ptr<BlockingStore> make_s3_store(S3Options options) {
    curl_global_init(CURL_GLOBAL_DEFAULT);
    return std::make_unique<S3Store>(std::move(options));
}

}  // namespace glasslog::os
