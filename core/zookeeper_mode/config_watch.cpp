#include "core/zookeeper_mode/config_watch.hpp"

#include "core/base/text/json.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/trace/log.hpp"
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

bool is_of_logs(const std::string& entity) {
    return entity.starts_with("topics/") || entity.starts_with("brokers/");
}

// A znode without data is only the parent of others, as users/alice can be.
bool is_readable(const std::string& entity, const Reply& znode) {
    if (znode.error != Error::ok) return false;
    if (!is_of_logs(entity) && znode.data.value_or("").empty()) return true;
    const auto members = parse_json_object(znode.data.value_or(""));
    if (!members || !members->objects.contains("config")) return false;
    const metadata::ConfigValues values = parse_config(znode.data);
    return std::ranges::none_of(members->objects.at("config").keys, [&](const std::string& key) {
        const auto value = values.find(key);
        return decides_on_deletion(key) &&
               (value == values.end() || !record_of({entity, key, value->second}));
    });
}

// Stands in for settings that this broker has never been able to read.
metadata::ConfigValues keeping_all_records(const std::string& entity) {
    const auto key = [&](const auto& setting) {
        return entity.starts_with("brokers/") ? setting.synonyms.front() : setting.key;
    };
    return {{key(settings::cleanup_policy), "delete"},
            {key(settings::retention_bytes), "-1"},
            {key(settings::retention_ms), "-1"}};
}

}  // namespace

ConfigWatch::ConfigWatch(const runtime::Runtime& runtime,
                         BrokerSession& session,
                         Duration notification_lifetime,
                         UniqueFunction<void(const std::vector<metadata::Record>&)> changed)
    : runtime_(runtime),
      session_(session),
      notification_lifetime_(notification_lifetime),
      changed_(std::move(changed)) {}

void ConfigWatch::load(runtime::Task done) {
    listed_.reset();
    read_notifications();
    read_all(std::move(done));
}

void ConfigWatch::read_all(runtime::Task done) {
    Entities known;
    for (const auto& [entity, stored] : stored_)
        known.insert(entity);
    list({"topics", "brokers", "users", "clients", "ips"}, std::move(known), std::move(done));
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

void ConfigWatch::read_notifications() {
    session_.send_until_answered(
        {get_children(paths::config_changes, Watch::yes)},
        [this](Replies listed) {
            std::vector<std::string>& names = listed.front().names;
            std::ranges::sort(names);
            if (listed.front().error == Error::ok) see_listing(names, listed.front().stat);
            std::erase_if(notifications_, [&](const auto& one) {
                return !std::ranges::binary_search(names, one.first);
            });
            std::erase_if(names,
                          [&](const std::string& one) { return notifications_.contains(one); });
            session_.send_until_answered(
                read_children(paths::config_changes, names),
                [this, names](const Replies& replies) { take_notifications(names, replies); });
        });
}

// Suppose that A's clock is an hour ahead, so that it deletes each notification as soon as it has
// read it. A slower broker never sees the notification, and would keep the former settings until
// its next session. But `cversion` counts the creations and deletions of children, so it shows that
// a child has come and gone. The scenario `notification-deleted-before-it-is-read` checks it.
void ConfigWatch::see_listing(const std::vector<std::string>& names, const Stat& stat) {
    const auto cversion = static_cast<std::uint32_t>(stat.cversion);  // it wraps around
    const std::optional<Listing> before = std::exchange(listed_, Listing{names, cversion});
    if (!before) return;
    std::vector<std::string> changed;
    std::ranges::set_symmetric_difference(before->names, names, std::back_inserter(changed));
    if (cversion - before->cversion != changed.size()) read_all([] {});
}

void ConfigWatch::take_notifications(const std::vector<std::string>& names,
                                     const Replies& replies) {
    // A notification that was deleted after the listing may have named any entity.
    if (std::ranges::count(replies, Error::no_node, &Reply::error) > 0) read_all([] {});
    Entities entities;
    for (std::size_t at = 0; at < names.size(); ++at) {
        if (replies[at].error != Error::ok) continue;
        notifications_[names[at]] = WallTime::from_milliseconds(replies[at].stat.ctime);
        if (const auto entity = parse_change_notification(replies[at].data))
            entities.insert(*entity);
    }
    if (entities.empty()) return;
    read(std::move(entities), [] {});
    std::vector<Request> removals;
    for (const auto& [child, created] : notifications_) {
        if (runtime_.clock.wall() - created < notification_lifetime_) break;
        removals.push_back(remove(fmt::format("{}/{}", paths::config_changes, child)));
    }
    session_.send(std::move(removals), [](const Replies&) {});  // another broker may be faster
}

void ConfigWatch::read(Entities entities, runtime::Task done) {
    const std::vector<std::string> names(entities.begin(), entities.end());
    session_.send_until_answered(
        read_children("/config", names),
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
    if (is_readable(entity, znode))
        return replace(entity, Stored{parse_config(znode.data), znode.stat.version}, records);
    unreadable_.insert(entity);
    if (is_of_logs(entity) && !stored_.contains(entity))
        replace(entity, Stored{keeping_all_records(entity), znode.stat.version, true}, records);
    if (znode.error == Error::ok) stored_[entity].version = znode.stat.version;
    const bool has_stand_in = is_of_logs(entity) && stored_.at(entity).is_stand_in;
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "broker",
               fmt::format("the znode {} is ignored, because its settings are not valid or its ACL "
                           "hides them; {}correct it before a broker restarts",
                           config_path(entity),
                           has_stand_in ? "retention is suspended; " : ""));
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
