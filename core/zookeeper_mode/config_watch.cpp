#include "core/zookeeper_mode/config_watch.hpp"

#include "core/base/text/json.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper_mode/acl_znodes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

// The defaults could let retention delete records that such a setting was meant to keep.
bool decides_on_deletion(std::string_view key) {
    return key.find("retention") != key.npos || key.find("cleanup") != key.npos ||
           key.find("compaction") != key.npos;
}

// A znode without data is only the parent of others, as users/alice can be.
bool is_readable(const std::string& entity, const Reply& znode) {
    if (znode.error != Error::ok) return false;
    if (is_acl_entity(entity)) return parse_acls(znode.data).has_value();
    if (!must_be_readable(entity) && znode.data.value_or("").empty()) return true;
    const auto members = parse_json_object(znode.data.value_or(""));
    if (!members || !members->objects.contains("config")) return false;
    const metadata::ConfigValues values = parse_config(znode.data);
    return std::ranges::none_of(members->objects.at("config").keys, [&](const std::string& key) {
        const auto value = values.find(key);
        return decides_on_deletion(key) &&
               (value == values.end() || !record_of({entity, key, value->second}));
    });
}

// Stands in for an entity that this broker has never been able to read. It keeps all records, and
// admits nobody.
metadata::ConfigValues safest_values(const std::string& entity) {
    if (is_acl_entity(entity)) return denying_all();
    const auto key = [&](const auto& setting) {
        return entity.starts_with("brokers/") ? setting.synonyms.front() : setting.key;
    };
    return {{key(settings::cleanup_policy), "delete"},
            {key(settings::retention_bytes), "-1"},
            {key(settings::retention_ms), "-1"}};
}

}  // namespace

bool must_be_readable(std::string_view entity) {
    return entity.starts_with("topics/") || entity.starts_with("brokers/") || is_acl_entity(entity);
}

ConfigWatch::ConfigWatch(const runtime::Runtime& runtime,
                         BrokerSession& session,
                         const ModeOptions& options,
                         UniqueFunction<void(const std::vector<metadata::Record>&)> changed)
    : runtime_(runtime),
      session_(session),
      options_(options),
      changed_(std::move(changed)),
      feeds_{{paths::config_changes, parse_change_notification}} {
    if (!options.reads_acls()) return;
    for (const char* const folder : acl_change_folders)
        feeds_.push_back({folder, parse_acl_notification});
}

void ConfigWatch::load(runtime::Task done) {
    for (Feed& feed : feeds_) {
        feed.listed.reset();
        read_notifications(feed);
    }
    read_all(std::move(done));
}

bool ConfigWatch::notify(const std::string& path) {
    const auto feed = std::ranges::find(feeds_, path, &Feed::path);
    if (feed != feeds_.end()) read_notifications(*feed);
    return feed != feeds_.end();
}

void ConfigWatch::read_all(runtime::Task done) {
    Entities known;
    for (const auto& [entity, stored] : stored_)
        known.insert(entity);
    std::vector<std::string> folders;
    if (options_.reads_acls()) folders = acl_folders();
    folders.insert(folders.end(), {"topics", "brokers", "users", "clients", "ips"});
    list(std::move(folders), std::move(known), std::move(done));
}

// Users have a second level: users/alice/clients/shop.
void ConfigWatch::list(std::vector<std::string> folders, Entities found, runtime::Task done) {
    if (folders.empty()) return read(std::move(found), std::move(done));
    std::vector<Request> requests;
    for (const std::string& folder : folders)
        requests.push_back(get_children(config_path(folder)));
    auto listed = [this,
                   folders = std::move(folders),
                   found = std::move(found),
                   done = std::move(done)](const Replies& replies) mutable {
        std::vector<std::string> inner;
        for (std::size_t at = 0; at < folders.size(); ++at) {
            const Error error = replies[at].error;
            unreadable_.erase(folders[at] + "/");
            if (error != Error::ok && error != Error::no_node)
                unreadable_.insert(folders[at] + "/");
            for (const std::string& child : replies[at].names) {
                found.insert(fmt::format("{}/{}", folders[at], child));
                if (folders[at] == "users") inner.push_back(fmt::format("users/{}/clients", child));
            }
        }
        list(std::move(inner), std::move(found), std::move(done));
    };
    session_.send_until_answered(std::move(requests), std::move(listed));
}

void ConfigWatch::read_notifications(Feed& feed) {
    session_.send_until_answered(
        {get_children(feed.path, Watch::yes)},
        [this, &feed](Replies listed) {
            if (listed.front().error == Error::no_node) await_folder(feed);
            std::vector<std::string>& names = listed.front().names;
            std::ranges::sort(names);
            if (listed.front().error == Error::ok) see_listing(feed, names, listed.front().stat);
            std::erase_if(feed.read, [&](const auto& one) {
                return !std::ranges::binary_search(names, one.first);
            });
            std::erase_if(names, [&](const std::string& one) { return feed.read.contains(one); });
            session_.send_until_answered(read_children(feed.path, names),
                                         [this, &feed, names](const Replies& replies) {
                                             take_notifications(feed, names, replies);
                                         });
        });
}

// The folders of ACLs are missing until a broker with an authorizer starts, and only `exists` can
// watch a missing znode.
void ConfigWatch::await_folder(Feed& feed) {
    session_.send_until_answered({exists(feed.path, Watch::yes)}, [this, &feed](Replies found) {
        if (found.front().error == Error::ok) read_notifications(feed);
    });
}

// Suppose that A's clock is an hour ahead, so that it deletes each notification as soon as it has
// read it. A slower broker never sees the notification, and would keep the former settings until
// its next session. But `cversion` counts the creations and deletions of children, so it shows that
// a child has come and gone. The scenario `notification-deleted-before-it-is-read` checks it.
void ConfigWatch::see_listing(Feed& feed, const std::vector<std::string>& names, const Stat& stat) {
    const auto cversion = static_cast<std::uint32_t>(stat.cversion);  // it wraps around
    const std::optional<Listing> before = std::exchange(feed.listed, Listing{names, cversion});
    if (!before) return;
    std::vector<std::string> changed;
    std::ranges::set_symmetric_difference(before->names, names, std::back_inserter(changed));
    if (cversion - before->cversion != changed.size()) read_all([] {});
}

void ConfigWatch::take_notifications(Feed& feed,
                                     const std::vector<std::string>& names,
                                     const Replies& replies) {
    // A notification that was deleted after the listing may have named any entity.
    if (std::ranges::count(replies, Error::no_node, &Reply::error) > 0) read_all([] {});
    Entities entities;
    for (std::size_t at = 0; at < names.size(); ++at) {
        if (replies[at].error != Error::ok) continue;
        feed.read[names[at]] = WallTime::from_milliseconds(replies[at].stat.ctime);
        if (const auto entity = feed.parse(replies[at].data)) entities.insert(*entity);
    }
    if (entities.empty()) return;
    read(std::move(entities), [] {});
    std::vector<Request> removals;
    for (const auto& [child, created] : feed.read) {
        if (runtime_.clock.wall() - created < options_.notification_lifetime) break;
        removals.push_back(remove(fmt::format("{}/{}", feed.path, child)));
    }
    session_.send(std::move(removals), [](const Replies&) {});  // another broker may be faster
}

void ConfigWatch::read(Entities entities, runtime::Task done) {
    const std::vector<std::string> names(entities.begin(), entities.end());
    std::vector<Request> requests;
    for (const std::string& entity : names)
        requests.push_back(get_data(config_path(entity)));
    session_.send_until_answered(
        std::move(requests),
        [this, names, done = std::move(done)](const Replies& replies) mutable {
            std::vector<metadata::Record> records;
            for (std::size_t at = 0; at < names.size(); ++at)
                take(names[at], replies[at], records);
            apply(records);
            done();
        });
}

void ConfigWatch::take(const std::string& entity,
                       const Reply& znode,
                       std::vector<metadata::Record>& records) {
    unreadable_.erase(entity);
    if (znode.error == Error::no_node) return replace(entity, std::nullopt, records);
    if (is_readable(entity, znode)) {
        auto values = is_acl_entity(entity) ? *parse_acls(znode.data) : parse_config(znode.data);
        return replace(entity, Stored{std::move(values), znode.stat.version}, records);
    }
    unreadable_.insert(entity);
    if (must_be_readable(entity) && !stored_.contains(entity))
        replace(entity, Stored{safest_values(entity), znode.stat.version, true}, records);
    if (znode.error == Error::ok) stored_[entity].version = znode.stat.version;
    const bool has_stand_in = must_be_readable(entity) && stored_.at(entity).is_stand_in;
    const char* const meanwhile =
        is_acl_entity(entity) ? "only super users have access; " : "retention is suspended; ";
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "broker",
               fmt::format("the znode {} is ignored, because its settings are not valid or its ACL "
                           "hides them; {}correct it before a broker restarts",
                           config_path(entity),
                           has_stand_in ? meanwhile : ""));
}

void ConfigWatch::drop_topic(const std::string& topic) {
    std::vector<metadata::Record> records;
    take(topic_entity(topic), {.error = Error::no_node}, records);
    apply(records);
}

const ConfigWatch::Stored* ConfigWatch::find(const std::string& entity) const {
    const auto found = stored_.find(entity);
    return found == stored_.end() ? nullptr : &found->second;
}

void ConfigWatch::replace(const std::string& entity,
                          std::optional<Stored> now,
                          std::vector<metadata::Record>& records) {
    if (const auto before = stored_.extract(entity)) {
        for (const auto& [key, value] : before.mapped().values) {
            if (auto record = record_of({entity, key, std::nullopt}))
                records.push_back(std::move(*record));
        }
    }
    if (!now) return;
    for (const auto& [key, value] : now->values) {
        if (auto record = record_of({entity, key, value})) {
            records.push_back(std::move(*record));
            continue;
        }
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "broker",
                   fmt::format("{} in the znode {} is ignored, because its value is not valid; "
                               "change it with kafka-configs",
                               key,
                               config_path(entity)));
    }
    stored_.emplace(entity, std::move(*now));
}

void ConfigWatch::apply(const std::vector<metadata::Record>& records) {
    if (records.empty()) return;
    metadata::ImageDelta delta(std::move(image_));
    for (const metadata::Record& record : records)
        delta.apply(record);
    image_ = delta.finish();
    changed_(records);
}

}  // namespace glasslog::zookeeper::kafka
