#pragma once

// Memory: the address space of a stopped process. A bad address gives EFAULT, as in Linux.

#include "sim/host/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::host {

class Memory {
public:
    explicit Memory(int real_process) : process_(real_process) {}

    OrErrno<void> read(Word address, void* into, std::size_t size) const;
    OrErrno<void> write(Word address, std::string_view bytes) const;

    // Reads up to a null character. Fails with ENAMETOOLONG beyond PATH_MAX.
    OrErrno<std::string> text(Word address) const;

    template <typename T>
    OrErrno<T> get(Word address) const {
        T value{};
        TRY(read(address, &value, sizeof value));
        return value;
    }

    // Fails with EINVAL if there are more than `count_max`.
    template <typename T>
    OrErrno<std::vector<T>> array(Word address, Word count, std::size_t count_max) const {
        if (count > count_max) return fail(EINVAL);
        std::vector<T> values(count);
        TRY(read(address, values.data(), count * sizeof(T)));
        return values;
    }

    // Does nothing for the address 0, with which a caller declines a result.
    template <typename T>
    OrErrno<void> put(Word address, const T& value) const {
        if (address == 0) return {};
        return write(address, {reinterpret_cast<const char*>(&value), sizeof value});
    }

    template <typename T>
    OrErrno<void> put_array(Word address, const std::vector<T>& values) const {
        return write(address,
                     {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)});
    }

private:
    int process_;
};

}  // namespace glasslog::sim::host
