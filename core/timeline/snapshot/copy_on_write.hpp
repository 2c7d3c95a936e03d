#pragma once

// CopyOnWrite<T>: a value that is shared between copies until one of them is changed.

#include <memory>
#include <utility>

namespace glasslog::trace {

template <typename T>
class CopyOnWrite {
public:
    CopyOnWrite() : value_(std::make_shared<T>()) {}

    explicit CopyOnWrite(T value) : value_(std::make_shared<T>(std::move(value))) {}

    const T& operator*() const { return *value_; }

    const T* operator->() const { return value_.get(); }

    // Returns the value for changing it, and copies it first if it is shared. It is not
    // thread-safe.
    T& edit() {
        if (value_.use_count() > 1) value_ = std::make_shared<T>(*value_);
        return *value_;
    }

    friend bool operator==(const CopyOnWrite& a, const CopyOnWrite& b) {
        return a.value_ == b.value_ || *a.value_ == *b.value_;
    }

private:
    std::shared_ptr<T> value_;
};

}  // namespace glasslog::trace
