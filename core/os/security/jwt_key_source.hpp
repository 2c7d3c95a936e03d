#pragma once

// The keys of an issuer of tokens, from a file: or https: address. A thread reads them again now
// and then, so that no reactor waits for the issuer. If that fails, the old keys stay.

#include "core/os/security/jwt.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace glasslog::os {

// Blocks for up to about 10 s. Servers of https: need a certificate from a CA of the system.
Expected<JwtKeys, std::string> fetch_jwt_keys(const std::string& url);

class JwtKeySource {
public:
    // report: called on the thread when the keys cannot be read.
    JwtKeySource(std::string url,
                 JwtKeys first,
                 Duration interval,
                 std::function<void(const std::string&)> report);

    std::shared_ptr<const JwtKeys> keys() const;

    // Called for a token with an unknown key. The keys are read at most once in 10 s.
    void refresh_soon();

private:
    void run(const std::stop_token& stop);

    std::string url_;
    Duration interval_;
    std::function<void(const std::string&)> report_;
    mutable std::mutex mutex_;
    std::condition_variable_any wanted_;
    std::shared_ptr<const JwtKeys> keys_;  // this and the next are guarded by mutex_
    bool is_wanted_ = false;
    std::jthread thread_;
};

}  // namespace glasslog::os
