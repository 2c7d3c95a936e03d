#pragma once

// Transaction: the changes of one zxid. It checks a write in the order in which ZooKeeper does, so
// that a request with two faults gets the same error. A write that fails changes nothing.

#include "core/zookeeper/rules.hpp"
#include "core/zookeeper/tree/command.hpp"
#include "core/zookeeper/tree/znodes.hpp"
#include "core/zookeeper/wire/messages.hpp"

namespace glasslog::zookeeper {

// What a watch can report. `acl` is the stored ACL of a deleted znode.
struct Change {
    EventType type = EventType::created;
    std::string path;
    std::vector<Acl> acl = {};
};

inline constexpr std::string_view quota_root = "/zookeeper/quota";

class Transaction {
public:
    // time: milliseconds since 1970.
    struct Context {
        const Command& command;
        const Rules& rules;
        Zxid zxid;
        std::int64_t time = 0;
    };

    Transaction(Znodes& znodes, const Context& context) : znodes_(znodes), context_(context) {}

    // Executes a create, delete, setData, setACL, multi or reconfig. Leaves xid and zxid unset.
    Reply execute(const Request& request);

    // Deletes a znode without children, with no checks.
    void erase(const std::string& path);

    // Returns the changes in their order. A parent's change follows that of its child.
    std::vector<Change> take_changes() { return std::move(changes_); }

private:
    using Result = Expected<Reply, Error>;
    using Checked = Expected<void, Error>;

    // Znodes and bytes of data in a subtree, or a change of them.
    struct Usage {
        std::int64_t count = 0;
        std::int64_t bytes = 0;
    };

    Result write(const Request& request);
    Result create(const Request& request);
    Result remove(const Request& request);
    Result set_data(const Request& request);
    Result set_acl(const Request& request);
    Result check(const Request& request) const;
    Result multi(const Request& request);
    Result reconfig(const Request& request);

    Expected<Znode, Error> new_znode(const Request& request) const;
    Expected<const Znode*, Error> access(std::string_view path, Permission wanted) const;
    Checked check_room(std::int64_t more_bytes) const;
    Stat overwrite(const std::string& path, Buffer data);
    void save(std::string_view path);
    void roll_back();

    // --- quota.cpp
    std::optional<std::string> quota_of(std::string_view path) const;
    Checked check_quota(std::string_view path, Usage more) const;
    void count_usage(std::string_view path, Usage more);
    void begin_counting(const std::string& stats_path);

    Znodes& znodes_;
    Context context_;
    std::vector<Change> changes_;
    bool is_multi_ = false;
    std::map<std::string, std::optional<Znode>, std::less<>> saved_;  // znodes before the multi
};

}  // namespace glasslog::zookeeper
