#pragma once

// ConfigWatch: a broker's copy of the znodes below /config, and of the ACLs if it needs them. It
// watches only the folders of notifications, such as /config/changes, and reads an entity again
// when a notification names it. If it has missed one, it reads them all.

#include "core/zookeeper_mode/config_znodes.hpp"
#include "core/zookeeper_mode/options.hpp"
#include "core/zookeeper_mode/session.hpp"

#include <map>
#include <optional>
#include <set>

namespace glasslog::zookeeper::kafka {

class ConfigWatch {
public:
    using Entities = std::set<std::string>;

    // The znode of an entity, when it was last read.
    struct Stored {
        metadata::ConfigValues values;
        std::int32_t version = 0;
        bool is_stand_in = false;  // for a znode that was never readable; must not be written
    };

    // changed: called with the records that lead to the new image(). They set all keys of an
    // entity.
    ConfigWatch(const runtime::Runtime& runtime,
                BrokerSession& session,
                const ModeOptions& options,
                UniqueFunction<void(const std::vector<metadata::Record>&)> changed);

    // Reads all entities and sets the watch; in each new session.
    void load(runtime::Task done);

    // A watch has fired. Returns false if the path is not a folder of notifications.
    bool notify(const std::string& path);

    void read(Entities entities, runtime::Task done);

    // The topic was deleted, and its entity with it.
    void drop_topic(const std::string& topic);

    // Null if the entity has no znode.
    const Stored* find(const std::string& entity) const;

    // Entities whose znode could not be used when it was last read. They keep their earlier values.
    const Entities& unreadable() const { return unreadable_; }

    // Has only configurations, quotas, credentials and ACLs.
    const metadata::Image& image() const { return image_; }

private:
    // The children of a folder of notifications.
    struct Listing {
        std::vector<std::string> names;  // sorted
        std::uint32_t cversion = 0;
    };

    // What this broker knows of one folder of notifications.
    struct Feed {
        std::string path;
        std::optional<std::string> (*parse)(const Buffer& notification);
        std::map<std::string, WallTime> read = {};  // with their creation time
        std::optional<Listing> listed = {};         // the last one since load()
    };

    void read_all(runtime::Task done);
    void read_notifications(Feed& feed);
    void await_folder(Feed& feed);
    void see_listing(Feed& feed, const std::vector<std::string>& names, const Stat& stat);
    void list(std::vector<std::string> folders, Entities found, runtime::Task done);
    void take_notifications(Feed& feed,
                            const std::vector<std::string>& names,
                            const Replies& replies);
    void take(const std::string& entity,
              const Reply& znode,
              std::vector<metadata::Record>& records);
    void replace(const std::string& entity,
                 std::optional<Stored> now,
                 std::vector<metadata::Record>& records);
    void apply(const std::vector<metadata::Record>& records);

    const runtime::Runtime& runtime_;
    BrokerSession& session_;
    const ModeOptions& options_;
    UniqueFunction<void(const std::vector<metadata::Record>&)> changed_;
    std::map<std::string, Stored> stored_;
    Entities unreadable_;
    std::vector<Feed> feeds_;
    metadata::Image image_;
};

// True if the defaults are no substitute for the entity, or for those of a folder: they could
// delete records, or admit a client that an ACL denies.
bool must_be_readable(std::string_view entity);

}  // namespace glasslog::zookeeper::kafka
