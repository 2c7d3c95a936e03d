#pragma once

// The connections of a server that have not logged in, by address.

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace glasslog::rpc {

class Strangers {
public:
    // A later connection must have a higher number.
    void add(const std::string& host, std::uint64_t number) {
        if (by_host_[host].insert(number).second) ++size_;
    }

    void remove(const std::string& host, std::uint64_t number);

    // Returns the oldest connection from the address that has the most, so that one address cannot
    // displace the others. There must be at least one.
    std::uint64_t next_to_close() const;

    std::size_t size() const { return size_; }

private:
    std::map<std::string, std::set<std::uint64_t>> by_host_;  // no set is empty
    std::size_t size_ = 0;
};

}  // namespace glasslog::rpc
