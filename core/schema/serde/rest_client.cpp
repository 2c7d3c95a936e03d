#include "core/schema/serde/rest_client.hpp"

#include <algorithm>

namespace glasslog::schema {
namespace {

constexpr std::size_t response_bytes_max = 4 * 1024 * 1024;
constexpr std::size_t reference_count_max = 100;

// Takes over a string of libcurl.
std::string taken(char* text) {
    const std::string copy = text == nullptr ? "" : text;
    curl_free(text);
    return copy;
}

// Empty if the URL is invalid.
std::string without_password(const std::string& text) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), curl_url_cleanup);
    if (curl_url_set(url.get(), CURLUPART_URL, text.c_str(), 0) != CURLUE_OK) return {};
    curl_url_set(url.get(), CURLUPART_USER, nullptr, 0);
    curl_url_set(url.get(), CURLUPART_PASSWORD, nullptr, 0);
    char* shown = nullptr;
    curl_url_get(url.get(), CURLUPART_URL, &shown, 0);
    return taken(shown);
}

std::string text_member(const Json& object, const char* key, const char* if_missing = "") {
    const auto found = object.find(key);
    return found != object.end() && found->is_string() ? found->get<std::string>() : if_missing;
}

// 0 if it is missing or out of range.
std::int32_t number_member(const Json& object, const char* key) {
    const auto found = object.find(key);
    const bool is_valid = found != object.end() && found->is_number_unsigned() &&
                          found->get<std::uint64_t>() <= INT32_MAX;
    return is_valid ? found->get<std::int32_t>() : 0;
}

Result<SchemaId> id_in(const Json& response) {
    const std::int32_t id = number_member(response, "id");
    if (id == 0) return invalid("the response of the registry has no schema id");
    return SchemaId(id);
}

struct Download {
    std::string bytes;
    std::size_t bytes_max = 0;
};

std::size_t receive(char* bytes, std::size_t, std::size_t count, void* target) {
    Download& download = *static_cast<Download*>(target);
    if (download.bytes.size() + count > download.bytes_max) return 0;  // ends the transfer
    download.bytes.append(bytes, count);
    return count;
}

}  // namespace

Result<RestClient> RestClient::open(const std::string& url, std::chrono::milliseconds timeout) {
    RestClient client;
    client.url_ = url.substr(0, url.find_last_not_of('/') + 1);
    client.shown_url_ = without_password(client.url_);
    client.timeout_ = timeout;
    if (client.shown_url_.starts_with("http://") || client.shown_url_.starts_with("https://"))
        return client;
    return Unexpected{SchemaError{"the address of the schema registry is not an HTTP URL",
                                  "write it like http://localhost:8081",
                                  true}};
}

Result<Schema> RestClient::schema(SchemaId id) {
    begin_call();
    const Json response = TRY(request(fmt::format("/schemas/ids/{}", id)));
    Schema schema{text_member(response, "schemaType", "AVRO"), text_member(response, "schema"), {}};
    std::set<std::string> names;
    TRY(add_references(response, names, schema));
    return schema;
}

Result<SchemaId> RestClient::latest(const std::string& subject) {
    begin_call();
    return id_in(TRY(request(subject_path(subject) + "/latest")));
}

Result<SchemaId> RestClient::add(const std::string& subject, const Schema& schema) {
    begin_call();
    const Json body{{"schemaType", schema.type}, {"schema", schema.text}};
    return id_in(TRY(request(subject_path(subject), body.dump())));
}

void RestClient::begin_call() {
    deadline_ = std::chrono::steady_clock::now() + timeout_;
    bytes_left_ = response_bytes_max;
}

// `names` has the references that were requested so far, which also ends a cycle.
Result<void> RestClient::add_references(const Json& from,
                                        std::set<std::string>& names,
                                        Schema& to) {
    for (const Json& reference : from.value("references", Json())) {
        const std::string name = text_member(reference, "name");
        if (!names.insert(name).second) continue;
        if (names.size() > reference_count_max)
            return invalid("the schema has more than {} references", reference_count_max);
        const std::int32_t version = number_member(reference, "version");
        const Json response = TRY(request(subject_path(text_member(reference, "subject")) + "/" +
                                          (version > 0 ? std::to_string(version) : "latest")));
        TRY(add_references(response, names, to));
        to.references.push_back({name, text_member(response, "schema")});
    }
    return {};
}

Result<Json> RestClient::request(const std::string& path, const std::string& body) {
    const Response response = TRY(transfer(path, body));
    auto json = parse_json(response.body);
    if (response.status == 200 && json && json->is_object()) return json;
    return Unexpected{refusal(response.status, json ? *json : Json())};
}

Result<RestClient::Response> RestClient::transfer(const std::string& path,
                                                  const std::string& body) {
    const auto time_left = deadline_ - std::chrono::steady_clock::now();
    const long timeout_ms = std::max<long>(1, time_left / std::chrono::milliseconds(1));
    const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers(
        curl_slist_append(nullptr, "Content-Type: application/vnd.schemaregistry.v1+json"),
        curl_slist_free_all);
    Download download{.bytes = {}, .bytes_max = bytes_left_};
    CURL* const curl = curl_.get();
    curl_easy_reset(curl);  // keeps the connection
    curl_easy_setopt(curl, CURLOPT_URL, (url_ + path).c_str());
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, timeout_ms);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &download);
    if (!body.empty()) {
        curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
        curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body.c_str());
    }
    const CURLcode code = curl_easy_perform(curl);
    if (code == CURLE_WRITE_ERROR)
        return invalid("the schema has more than {} bytes", response_bytes_max);
    if (code != CURLE_OK) {
        return Unexpected{SchemaError{fmt::format("cannot reach the schema registry at {}: {}",
                                                  shown_url_,
                                                  curl_easy_strerror(code)),
                                      "start the registry, or correct its address",
                                      true}};
    }
    bytes_left_ -= download.bytes.size();
    Response response{.body = std::move(download.bytes)};
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &response.status);
    return response;
}

// A registry has its own codes for a missing subject or schema (40401 to 40403). A plain 404 means
// that the path does not lead to its API.
SchemaError RestClient::refusal(long status, const Json& body) const {
    const std::string message = text_member(body, "message");
    if (status == 404 && number_member(body, "error_code") / 100 == 404) {
        return {"the registry does not have it: " + message,
                "check that this is the registry that the producers use"};
    }
    if (status == 409) {
        return {"it is incompatible with an earlier version: " + message,
                "keep the types of fields, and give new fields a default; or change the "
                "compatibility level of the subject"};
    }
    if (status == 422) return {"the registry rejects it: " + message, "correct the schema"};
    std::string fix = "check the address; Apicurio's ends with /apis/ccompat/v7";
    if (status == 401 || status == 403) fix = "write the address as https://USER:PASSWORD@HOST";
    if (status == 429 || status >= 500) fix = "try again, or read the log of the registry";
    return {fmt::format("unexpected response from the schema registry at {}: HTTP {}{}",
                        shown_url_,
                        status,
                        message.empty() ? "" : ", " + message),
            fix,
            true};
}

std::string RestClient::subject_path(const std::string& subject) const {
    return "/subjects/" + taken(curl_easy_escape(curl_.get(), subject.c_str(), 0)) + "/versions";
}

}  // namespace glasslog::schema
