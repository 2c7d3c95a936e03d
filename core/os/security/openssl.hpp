#pragma once

// Ownership of OpenSSL's objects, and its errors as text.

#include <memory>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <string>
#include <string_view>

namespace glasslog::os {

template <auto release>
struct ReleaseWith {
    template <typename T>
    void operator()(T* object) const {
        release(object);
    }
};

// Owned<X509, X509_free>
template <typename T, auto release>
using Owned = std::unique_ptr<T, ReleaseWith<release>>;

using Bio = Owned<BIO, BIO_free>;
using Certificate = Owned<X509, X509_free>;
using PrivateKey = Owned<EVP_PKEY, EVP_PKEY_free>;

// The first error of this thread's queue: "certificate verify failed". Empties the queue.
std::string take_openssl_error();

// Reads from `bytes`, which must outlive it.
Bio bio_of(std::string_view bytes);

// Takes what was written to a BIO in memory.
std::string text_in(const Bio& memory);

// Returns the subject in the form of RFC 2253: "CN=alice,O=example".
std::string subject_of(const X509& certificate);

}  // namespace glasslog::os
