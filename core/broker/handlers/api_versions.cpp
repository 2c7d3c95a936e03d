// ApiVersions: the supported APIs, their versions, and features.

#include "core/broker/handlers/api_versions.hpp"

#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/image/features.hpp"

#include <algorithm>
#include <cctype>

namespace glasslog::broker {
namespace {

using protocol::ApiVersionsResponse;

ApiVersionsResponse::Api entry(const protocol::Api& api) {
    return {api.key, api.advertised.first, api.advertised.last};
}

bool is_alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// [a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?
bool is_software_name(const std::string& text) {
    return !text.empty() && is_alphanumeric(text.front()) && is_alphanumeric(text.back()) &&
           std::ranges::all_of(text,
                               [](char c) { return is_alphanumeric(c) || c == '-' || c == '.'; });
}

// Old clients reject features with a minimum level of 0, so versions before 4 omit them.
void add_features(const metadata::Image& image,
                  protocol::Version version,
                  ApiVersionsResponse& out) {
    for (const metadata::SupportedFeature& feature : metadata::supported_features()) {
        if (version < protocol::Version(4) && feature.levels.first == 0) continue;
        out.supported_features.push_back(
            {std::string(feature.name), feature.levels.first, feature.levels.last});
    }
    out.finalized_features_epoch = image.offset.value();
    // The metadata log also has levels of features that are not supported here. Omit them.
    for (const metadata::SupportedFeature& feature : metadata::supported_features()) {
        const auto level = image.features.find(std::string(feature.name));
        if (level == image.features.end()) continue;
        out.finalized_features.push_back({level->first, level->second, level->second});
    }
}

// ZooKeeper mode has other APIs, and no features.
void adapt_to_zookeeper(ApiVersionsResponse& response) {
    response = {};
    for (const Route& route : control_routes())
        response.api_keys.push_back(entry(*protocol::find_api(route.key)));
    for (const protocol::Api& api : protocol::apis()) {
        if (is_served_with_zookeeper(api)) response.api_keys.push_back(entry(api));
    }
    std::ranges::sort(response.api_keys, {}, &ApiVersionsResponse::Api::api_key);
}

void handle_api_versions(Reactor& reactor, Call<protocol::ApiVersionsRequest> call) {
    const protocol::ApiVersionsRequest& request = call.body;
    auto response =
        describe_apis(request, call.version, reactor.image(), protocol::ListenerKind::broker);
    // The address in the client's metadata now belongs to another broker (KIP-1242).
    if (response.error_code == protocol::WireError::none && request.cluster_id &&
        (request.cluster_id != reactor.cluster_id() || request.node_id != reactor.config().node_id))
        return call.answer({.error_code = protocol::WireError::rebootstrap_required});
    if (reactor.config().zookeeper && response.error_code == protocol::WireError::none)
        adapt_to_zookeeper(response);
    call.answer(response);
}

}  // namespace

ApiVersionsResponse unsupported_api_versions() {
    ApiVersionsResponse response;
    response.error_code = protocol::WireError::unsupported_version;
    response.api_keys.push_back(entry(*protocol::find_api(protocol::ApiVersionsRequest::key)));
    return response;
}

ApiVersionsResponse describe_apis(const protocol::ApiVersionsRequest& request,
                                  protocol::Version version,
                                  const metadata::Image& image,
                                  protocol::ListenerKind kind) {
    ApiVersionsResponse response;
    const bool names_software = version >= protocol::Version(3);
    const bool has_wrong_software =
        names_software && (!is_software_name(request.client_software_name) ||
                           !is_software_name(request.client_software_version));
    if (has_wrong_software || request.cluster_id.has_value() != (request.node_id != no_node)) {
        response.error_code = protocol::WireError::invalid_request;
        return response;
    }
    for (const protocol::Api& api : protocol::apis()) {
        if (api.served_on.contains(kind)) response.api_keys.push_back(entry(api));
    }
    add_features(image, version, response);
    return response;
}

Routes api_versions_routes() {
    return routes_to<handle_api_versions>;
}

}  // namespace glasslog::broker
