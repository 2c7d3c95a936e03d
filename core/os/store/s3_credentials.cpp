#include "core/os/store/s3_credentials.hpp"

#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"

#include <algorithm>
#include <curl/curl.h>
#include <jansson.h>
#include <memory>

namespace glasslog::os {
namespace {

constexpr std::size_t credential_bytes_max = 1 << 20;

Expected<std::string, IoError> read_credential_file(const std::string& path) {
    const Bytes bytes = TRY(read_file(path, credential_bytes_max));
    return std::string(trim(as_text(bytes.view())));
}

std::size_t append_credentials(char* bytes, std::size_t, std::size_t count, void* to) {
    return static_cast<std::string*>(to)->append(bytes, count).size() > credential_bytes_max
               ? 0
               : count;
}

Expected<std::string, IoError> fetch_credentials(const S3CredentialSource& source) {
    std::string secret = source.authorization;
    if (!source.authorization_file.empty())
        secret = TRY(read_credential_file(source.authorization_file));
    const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(
        curl_slist_append(nullptr, ("Authorization: " + secret).c_str()),
        curl_slist_free_all);
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(),
                                                                   curl_easy_cleanup);
    std::string text;
    curl_easy_setopt(curl.get(), CURLOPT_URL, source.url.c_str());
    curl_easy_setopt(curl.get(), CURLOPT_NOPROXY, "*");
    curl_easy_setopt(curl.get(), CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(curl.get(), CURLOPT_FAILONERROR, 1L);
    curl_easy_setopt(curl.get(), CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl.get(), CURLOPT_TIMEOUT, 3L);
    curl_easy_setopt(curl.get(), CURLOPT_WRITEFUNCTION, append_credentials);
    curl_easy_setopt(curl.get(), CURLOPT_WRITEDATA, &text);
    const CURLcode code = curl_easy_perform(curl.get());
    if (code == CURLE_OK) return std::string(trim(text));
    return Unexpected{IoError{.subject = "the container's endpoint for credentials",
                              .detail = curl_easy_strerror(code)}};
}

S3Credentials credentials_in_json(const std::string& text) {
    json_t* const root = json_loadb(text.data(), text.size(), 0, nullptr);
    const auto member = [root](const char* name) {
        const char* const value = json_string_value(json_object_get(root, name));
        return std::string(value == nullptr ? "" : value);
    };
    S3Credentials found{member("AccessKeyId"), member("SecretAccessKey"), member("SessionToken")};
    if (found.session_token.empty()) found.session_token = member("Token");
    json_decref(root);
    return found;
}

S3Credentials credentials_in_profile(const std::string& text, const std::string& profile) {
    S3Credentials found;
    bool is_wanted = false;
    for (const std::string_view line : split_list(text, '\n')) {
        if (line.starts_with('[')) is_wanted = line.starts_with("[" + profile + "]");
        const std::size_t equals = line.find('=');
        if (!is_wanted || equals == line.npos) continue;
        const std::string_view key = trim(line.substr(0, equals));
        const std::string_view value = trim(line.substr(equals + 1));
        if (key == "aws_access_key_id") found.access_key_id = value;
        if (key == "aws_secret_access_key") found.secret_access_key = value;
        if (key == "aws_session_token") found.session_token = value;
    }
    return found;
}

}  // namespace

Expected<S3Credentials, IoError> read_s3_credentials(const S3CredentialSource& source) {
    if (source.fixed.is_complete()) return source.fixed;
    const std::string text =
        TRY(source.file.empty() ? fetch_credentials(source) : read_credential_file(source.file));
    const S3Credentials found = text.starts_with('{')
                                    ? credentials_in_json(text)
                                    : credentials_in_profile(text, source.profile);
    // Both become parts of headers.
    const bool is_one_line =
        (found.access_key_id + found.session_token).find_first_of("\r\n") == std::string::npos;
    if (found.is_complete() && is_one_line) return found;
    return Unexpected{IoError{
        .subject = source.file.empty() ? "the container's credentials" : source.file,
        .detail = "there is no access key with a secret for the profile " + source.profile}};
}

Expected<S3Credentials, IoError> RenewedS3Credentials::get() {
    const std::lock_guard guard(mutex_);
    const auto now = std::chrono::steady_clock::now();
    if (!is_doubted_ && now - read_at_ < std::chrono::minutes(1)) return last_;
    const auto read = read_s3_credentials(source_);
    if (!read && !last_.is_complete()) return read;
    if (read) last_ = *read;
    read_at_ = now;
    is_doubted_ = false;
    return last_;
}

void RenewedS3Credentials::doubt() {
    const std::lock_guard guard(mutex_);
    is_doubted_ = true;
}

}  // namespace glasslog::os
