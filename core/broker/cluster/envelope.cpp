#include "core/broker/cluster/envelope.hpp"

#include "core/base/text/ip_address.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/cluster/principal.hpp"

namespace glasslog::broker {

void write_requester(const Requester& requester, protocol::EnvelopeRequest& envelope) {
    const std::string& text = requester.principal;
    const protocol::DefaultPrincipalData principal{text.substr(0, text.find(':')),
                                                   std::string(metadata::user_of(text)),
                                                   requester.has_delegation_token};
    Payload bytes(Bytes::from({0, 0}));  // the version
    bytes.append(protocol::encode(principal, protocol::Version(0)));
    envelope.request_principal = bytes.flatten();
    envelope.client_host_address = Bytes::from(
        parse_ip_address(requester.host).value_or(std::vector<std::uint8_t>{127, 0, 0, 1}));
}

std::optional<Requester> read_requester(const protocol::EnvelopeRequest& envelope) {
    const std::optional<Bytes>& bytes = envelope.request_principal;
    if (!bytes || bytes->size() < 2 || load_be<std::int16_t>(bytes->data()) != 0)
        return std::nullopt;
    const auto principal =
        protocol::decode<protocol::DefaultPrincipalData>(Bytes::copy_of(bytes->view().subspan(2)),
                                                         protocol::Version(0));
    if (!principal) return std::nullopt;
    return Requester{principal->type + ":" + principal->name,
                     ip_address_text(envelope.client_host_address.view()),
                     principal->token_authenticated};
}

}  // namespace glasslog::broker
