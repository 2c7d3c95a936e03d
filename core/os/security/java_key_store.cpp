#include "core/os/security/java_key_store.hpp"

#include "core/base/bytes.hpp"
#include "core/os/security/sha1.hpp"

#include <openssl/pkcs12.h>

namespace glasslog::os {
namespace {

constexpr std::string_view jks_magic = "\xfe\xed\xfe\xed";
constexpr std::string_view checksum_salt = "Mighty Aphrodite";  // part of the format
constexpr std::uint32_t key_entry = 1;
constexpr std::uint32_t certificate_entry = 2;
constexpr const char* damaged = "the file is damaged";

// Java hashes a password as UTF-16, big-endian.
std::string utf16(const std::string& text) {
    unsigned char* wide = nullptr;
    int size = 0;
    if (OPENSSL_utf82uni(text.c_str(), -1, &wide, &size) == nullptr) return {};
    std::string out(wide, wide + size - 2);  // without the terminating zero
    OPENSSL_free(wide);
    return out;
}

class JksReader {
public:
    JksReader(std::string_view bytes, std::string wide_password)
        : rest_(bytes), password_(std::move(wide_password)) {}

    Expected<KeyStore, std::string> read() {
        TRY(take(jks_magic.size()));
        if (TRY(number<std::uint32_t>()) != 2) return Unexpected{"unknown version of JKS"};
        for (auto count = TRY(number<std::uint32_t>()); count > 0; --count)
            TRY(read_entry());
        return std::move(store_);
    }

private:
    Expected<void, std::string> read_entry() {
        const auto kind = TRY(number<std::uint32_t>());
        TRY(sized<std::uint16_t>());  // alias
        TRY(number<std::int64_t>());  // time
        if (kind == key_entry) return read_key_entry();
        if (kind != certificate_entry) return Unexpected{damaged};
        store_.trusted.push_back(TRY(certificate()));
        return {};
    }

    Expected<void, std::string> read_key_entry() {
        const std::string_view encrypted = TRY(sized<std::uint32_t>());
        std::vector<Certificate> chain;
        for (auto count = TRY(number<std::uint32_t>()); count > 0; --count)
            chain.push_back(TRY(certificate()));
        if (!chain.empty()) store_.trusted.emplace_back(X509_dup(chain.front().get()));
        if (store_.key != nullptr) return {};
        const std::string pkcs8 = TRY(decrypt(encrypted));
        store_.key.reset(d2i_PrivateKey_bio(bio_of(pkcs8).get(), nullptr));
        if (store_.key == nullptr) return Unexpected{"the key has an unknown type"};
        store_.chain = std::move(chain);
        return {};
    }

    // The key stream is a chain of hashes, which begins with the salt.
    Expected<std::string, std::string> decrypt(std::string_view der) const {
        const unsigned char* begin = as_bytes(der).data();
        const Owned<X509_SIG, X509_SIG_free> envelope(
            d2i_X509_SIG(nullptr, &begin, static_cast<long>(der.size())));
        if (envelope == nullptr) return Unexpected{damaged};
        const ASN1_OCTET_STRING* octets = nullptr;
        X509_SIG_get0(envelope.get(), nullptr, &octets);
        const std::string_view all =
            as_text(ByteView(ASN1_STRING_get0_data(octets),
                             static_cast<std::size_t>(ASN1_STRING_length(octets))));
        if (all.size() < 2 * sha1_bytes) return Unexpected{damaged};
        std::string stream(all.substr(0, sha1_bytes));
        std::string key(all.substr(sha1_bytes, all.size() - 2 * sha1_bytes));
        for (std::size_t i = 0; i < key.size(); ++i) {
            if (i % sha1_bytes == 0) stream = sha1(password_ + stream);
            key[i] = static_cast<char>(key[i] ^ stream[i % sha1_bytes]);
        }
        if (!all.ends_with(sha1(password_ + key))) return Unexpected{"wrong password for the key"};
        return key;
    }

    Expected<Certificate, std::string> certificate() {
        TRY(sized<std::uint16_t>());  // type
        const std::string_view der = TRY(sized<std::uint32_t>());
        const unsigned char* begin = as_bytes(der).data();
        Certificate parsed(d2i_X509(nullptr, &begin, static_cast<long>(der.size())));
        if (parsed == nullptr) return Unexpected{"a certificate is damaged"};
        return parsed;
    }

    template <typename Length>
    Expected<std::string_view, std::string> sized() {
        return take(TRY(number<Length>()));
    }

    template <typename Number>
    Expected<Number, std::string> number() {
        return load_be<Number>(as_bytes(TRY(take(sizeof(Number)))).data());
    }

    Expected<std::string_view, std::string> take(std::size_t size) {
        if (size > rest_.size()) return Unexpected{damaged};
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return taken;
    }

    std::string_view rest_;
    std::string password_;
    KeyStore store_;
};

}  // namespace

bool is_java_key_store(std::string_view bytes) {
    return bytes.starts_with(jks_magic);
}

Expected<KeyStore, std::string> parse_java_key_store(std::string_view bytes,
                                                     const std::string& password) {
    if (bytes.size() < sha1_bytes) return Unexpected{damaged};
    const std::string_view content = bytes.substr(0, bytes.size() - sha1_bytes);
    const std::string wide = utf16(password);
    const std::string checksum = sha1(std::string(wide).append(checksum_salt).append(content));
    if (!password.empty() && !bytes.ends_with(checksum))
        return Unexpected{"wrong password, or the file is damaged"};
    return JksReader(content, wide).read();
}

}  // namespace glasslog::os
