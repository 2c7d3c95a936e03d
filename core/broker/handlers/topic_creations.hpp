#pragma once

// TopicCreations: the attempts of one reactor to create the internal topics of streams groups. A
// heartbeat does not wait for the controller, so a later one reports why an attempt has failed.

#include <cstddef>
#include <map>
#include <string>
#include <utility>

namespace glasslog::broker {

class TopicCreations {
public:
    // Returns false if an attempt of this group is still open, or if too many others are.
    bool begin(const std::string& group) {
        if (attempts_.size() >= group_count_max && !attempts_.contains(group)) {
            std::erase_if(attempts_, [](const auto& entry) { return !entry.second.is_open; });
            if (attempts_.size() >= group_count_max) return false;
        }
        return !std::exchange(attempts_[group].is_open, true);
    }

    // failure: empty if all topics exist now.
    void end(const std::string& group, std::string failure) {
        if (failure.empty()) {
            attempts_.erase(group);
        } else {
            attempts_[group] = {.is_open = false, .failure = std::move(failure)};
        }
    }

    // It is empty unless the last attempt that has ended was a failure.
    std::string last_failure(const std::string& group) const {
        const auto found = attempts_.find(group);
        return found == attempts_.end() ? std::string() : found->second.failure;
    }

private:
    struct Attempt {
        bool is_open = false;
        std::string failure;
    };

    static constexpr std::size_t group_count_max = 200;

    std::map<std::string, Attempt> attempts_;
};

}  // namespace glasslog::broker
