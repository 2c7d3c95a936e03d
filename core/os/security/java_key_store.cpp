#include "core/os/security/java_key_store.hpp"

#include "core/base/bytes.hpp"
#include "core/os/security/sha1.hpp"

#include <array>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>

namespace glasslog::os {
namespace {

constexpr std::string_view jks_magic = "\xfe\xed\xfe\xed";
constexpr std::string_view jceks_magic = "\xce\xce\xce\xce";
constexpr std::string_view checksum_salt = "Mighty Aphrodite";  // part of the format
constexpr std::uint32_t key_entry = 1;
constexpr std::uint32_t certificate_entry = 2;
constexpr std::uint32_t secret_key_entry = 3;    // a serialized Java object, without a length
constexpr long iteration_count_max = 5'000'000;  // as in Java
constexpr const char* damaged = "the file is damaged";
constexpr const char* wrong_key_password = "wrong password for the key";

// Java hashes a password as UTF-16, big-endian.
std::string utf16(const std::string& text) {
    unsigned char* wide = nullptr;
    int size = 0;
    if (OPENSSL_utf82uni(text.c_str(), -1, &wide, &size) == nullptr) return {};
    std::string out(wide, wide + size - 2);  // without the terminating zero
    OPENSSL_free(wide);
    return out;
}

std::string_view octets_of(const ASN1_STRING* octets) {
    return as_text(ByteView(ASN1_STRING_get0_data(octets),
                            static_cast<std::size_t>(ASN1_STRING_length(octets))));
}

// The key stream is a chain of hashes, which begins with the salt.
Expected<std::string, std::string> decrypt_jks(std::string_view all, const std::string& password) {
    if (all.size() < 2 * sha1_bytes) return Unexpected{damaged};
    const std::string wide = utf16(password);
    std::string stream(all.substr(0, sha1_bytes));
    std::string key(all.substr(sha1_bytes, all.size() - 2 * sha1_bytes));
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (i % sha1_bytes == 0) stream = sha1(wide + stream);
        key[i] = static_cast<char>(key[i] ^ stream[i % sha1_bytes]);
    }
    if (!all.ends_with(sha1(wide + key))) return Unexpected{wrong_key_password};
    return key;
}

// Each half of the salt is hashed again and again with the password. The two results together are
// the key of Triple DES, followed by its initialization vector.
Expected<std::string, std::string> derive_jceks_secret(const X509_ALGOR& algorithm,
                                                       const std::string& password) {
    const Owned<PBEPARAM, PBEPARAM_free> parameters(static_cast<PBEPARAM*>(
        ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBEPARAM), algorithm.parameter)));
    if (parameters == nullptr) return Unexpected{damaged};
    const std::string_view salt = octets_of(parameters->salt);
    const long count = ASN1_INTEGER_get(parameters->iter);
    if (salt.size() != 8 || count < 1 || count > iteration_count_max) return Unexpected{damaged};
    const Owned<EVP_MD, EVP_MD_free> md5(EVP_MD_fetch(nullptr, "MD5", nullptr));
    if (md5 == nullptr) return Unexpected{"JCEKS needs MD5, which this OpenSSL does not offer"};
    std::string secret;
    for (const std::string_view half : {salt.substr(0, 4), salt.substr(4)}) {
        std::string input = std::string(half) + password;
        std::array<unsigned char, 16> hash{};
        for (long round = 0; round < count; ++round) {
            EVP_Digest(input.data(), input.size(), hash.data(), nullptr, md5.get(), nullptr);
            input.assign(as_text(hash)).append(password);
        }
        secret += as_text(hash);
    }
    return secret;
}

Expected<std::string, std::string> decrypt_jceks(std::string_view encrypted,
                                                 const X509_ALGOR& algorithm,
                                                 const std::string& password) {
    const std::string secret = TRY(derive_jceks_secret(algorithm, password));
    const unsigned char* const key = as_bytes(secret).data();
    const Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> cipher(EVP_CIPHER_CTX_new());
    std::vector<unsigned char> plain(encrypted.size() + EVP_MAX_BLOCK_LENGTH);
    int size = 0;
    int last_size = 0;
    if (EVP_DecryptInit(cipher.get(), EVP_des_ede3_cbc(), key, key + 24) != 1 ||
        EVP_DecryptUpdate(cipher.get(),
                          plain.data(),
                          &size,
                          as_bytes(encrypted).data(),
                          static_cast<int>(encrypted.size())) != 1 ||
        EVP_DecryptFinal(cipher.get(), plain.data() + size, &last_size) != 1)
        return Unexpected{wrong_key_password};
    return std::string(plain.begin(), plain.begin() + size + last_size);
}

class JksReader {
public:
    JksReader(std::string_view bytes, const std::string* key_password)
        : rest_(bytes), key_password_(key_password) {}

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
        if (kind == secret_key_entry)
            return Unexpected{"it has a secret key; convert it with 'keytool -importkeystore'"};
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
        if (store_.key != nullptr || key_password_ == nullptr) return {};
        const std::string pkcs8 = TRY(decrypt(encrypted));
        store_.key.reset(d2i_PrivateKey_bio(bio_of(pkcs8).get(), nullptr));
        if (store_.key == nullptr) return Unexpected{"the key has an unknown type"};
        store_.chain = std::move(chain);
        return {};
    }

    // A JCEKS file can hold keys of both kinds, and only those of JKS lack parameters.
    Expected<std::string, std::string> decrypt(std::string_view der) const {
        const unsigned char* begin = as_bytes(der).data();
        const Owned<X509_SIG, X509_SIG_free> envelope(
            d2i_X509_SIG(nullptr, &begin, static_cast<long>(der.size())));
        if (envelope == nullptr) return Unexpected{damaged};
        const X509_ALGOR* algorithm = nullptr;
        const ASN1_OCTET_STRING* octets = nullptr;
        X509_SIG_get0(envelope.get(), &algorithm, &octets);
        if (algorithm->parameter != nullptr && algorithm->parameter->type == V_ASN1_SEQUENCE)
            return decrypt_jceks(octets_of(octets), *algorithm, *key_password_);
        return decrypt_jks(octets_of(octets), *key_password_);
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
    const std::string* key_password_;
    KeyStore store_;
};

}  // namespace

bool is_java_key_store(std::string_view bytes) {
    return bytes.starts_with(jks_magic) || bytes.starts_with(jceks_magic);
}

Expected<KeyStore, std::string> parse_java_key_store(std::string_view bytes,
                                                     const std::string& password,
                                                     const std::string* key_password) {
    if (bytes.size() < sha1_bytes) return Unexpected{damaged};
    const std::string_view content = bytes.substr(0, bytes.size() - sha1_bytes);
    const std::string wide = utf16(password);
    const std::string checksum = sha1(std::string(wide).append(checksum_salt).append(content));
    if (!password.empty() && !bytes.ends_with(checksum))
        return Unexpected{"wrong password, or the file is damaged"};
    return JksReader(content, key_password).read();
}

}  // namespace glasslog::os
