#include "cli/node/broker/store_settings.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/os/private_files.hpp"
#include "core/os/process.hpp"
#include "core/os/store/directory_store.hpp"
#include "core/os/trace/trace_files.hpp"

#include <algorithm>
#include <cctype>
#include <sys/stat.h>

namespace glasslog::cli {
namespace {

// True if the text has only letters, digits and these characters.
bool is_plain_text(std::string_view text, std::string_view others) {
    return std::ranges::all_of(text, [others](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != others.npos;
    });
}

os::S3CredentialSource credentials_of_environment() {
    const std::string path_in_ecs = os::environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    return {.fixed = {os::environment("AWS_ACCESS_KEY_ID"),
                      os::environment("AWS_SECRET_ACCESS_KEY"),
                      std::string(trim(os::environment("AWS_SESSION_TOKEN")))},
            .file = os::environment("AWS_SHARED_CREDENTIALS_FILE"),
            .url = path_in_ecs.empty() ? os::environment("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                                       : "http://169.254.170.2" + path_in_ecs,
            .authorization = os::environment("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
            .authorization_file = os::environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")};
}

// No message contains the value of a setting of S3: a secret can stand in the wrong line.
class StoreSettingReader {
public:
    StoreSettingReader(const broker::Config& config, const std::string& where)
        : config_(config), where_(where) {}

    Expected<std::optional<StoreSettings>, InputError> read() const {
        if (!config_.get(settings::remote_log_storage_system_enable))
            return std::optional<StoreSettings>();
        TRY(check_supported());
        if (!config_.roles.is_broker) return std::optional<StoreSettings>();
        StoreSettings settings;
        settings.threads.reader_count = thread_count(settings::remote_log_reader_threads);
        settings.threads.writer_count =
            thread_count(settings::remote_log_manager_copier_thread_pool_size);
        settings.threads.stall_max = config_.get(settings::rsm_config_timeout);
        if (has_setting_of_s3()) {
            settings.s3 = TRY(read_s3());
            settings.s3->stall_max = settings.threads.stall_max;
        } else {
            TRY(read_directory(settings));
        }
        return std::optional(std::move(settings));
    }

private:
    Unexpected<InputError> reject(std::string what, std::string hint) const {
        return Unexpected{InputError{where_, std::move(what), {}, std::move(hint)}};
    }

    std::string text(const std::string& key, std::string otherwise = {}) const {
        const auto found = config_.properties.find(key);
        const bool is_set = found != config_.properties.end() && !trim(found->second).empty();
        return is_set ? std::string(trim(found->second)) : otherwise;
    }

    // Templates often have every key, and leave the values of the unused store empty.
    bool has_setting_of_s3() const {
        return std::ranges::any_of(config_.properties, [](const auto& property) {
            return property.first.starts_with("rsm.config.s3.") && !trim(property.second).empty();
        });
    }

    std::int32_t thread_count(const config::Setting<std::int32_t>& setting) const {
        constexpr std::int32_t thread_count_max = 64;
        return std::min(config_.get(setting), thread_count_max);
    }

    Expected<void, InputError> check_supported() const {
        if (config_.zookeeper) {
            return reject("tiered storage is not supported in ZooKeeper mode",
                          "remove remote.log.storage.system.enable, or use KRaft");
        }
        if (!text(settings::remote_log_storage_manager_class_name.key).empty()) {
            return reject(
                "remote.log.storage.manager.class.name names a Java plug-in, which Glasslog "
                "cannot load",
                "remove the setting, and choose a built-in store with rsm.config.dir or "
                "rsm.config.s3.bucket; they do not read what a plug-in has written");
        }
        const std::string metadata = text(settings::remote_log_metadata_manager_class_name.key);
        if (!metadata.empty() && !metadata.ends_with(".TopicBasedRemoteLogMetadataManager")) {
            return reject(
                "remote.log.metadata.manager.class.name names a Java plug-in, which Glasslog "
                "cannot load",
                "remove the setting: the metadata is in the topic __remote_log_metadata");
        }
        return {};
    }

    Expected<void, InputError> read_directory(StoreSettings& settings) const {
        settings.directory = text(settings::rsm_config_dir.key);
        if (!settings.directory.empty()) {
            if (os::is_directory(settings.directory)) return {};
            return reject(fmt::format("rsm.config.dir={} is not a directory", settings.directory),
                          "mount its file system; if the store is new, create the directory");
        }
        if (broker::is_part_of_cluster(config_)) {
            return reject("tiered storage in a cluster needs a store that all brokers share",
                          "set rsm.config.dir to a shared directory, or set rsm.config.s3.bucket");
        }
        settings.directory = default_store_directory(config_.log_directory);
        settings.creates_directory = true;
        return {};
    }

    Expected<os::S3Options, InputError> read_s3() const {
        if (!text(settings::rsm_config_dir.key).empty())
            return reject("both rsm.config.dir and rsm.config.s3.* are set", "keep only one store");
        os::S3Options s3{
            .region = text(settings::rsm_config_s3_region.key, os::environment("AWS_REGION")),

            .ca_file = text(settings::rsm_config_s3_ca_file.key)};
        if (s3.region.empty()) s3.region = settings::rsm_config_s3_region.default_value;
        if (!is_plain_text(s3.region, "-_"))
            return reject("rsm.config.s3.region is not valid", "use a name such as eu-west-1");
        s3.bucket_url = TRY(bucket_url(s3.region));
        s3.prefix = TRY(key_prefix());
        s3.credentials = TRY(credential_source());
        if (!s3.ca_file.empty() && !os::path_exists(s3.ca_file))
            return reject("rsm.config.s3.ca.file does not exist", "name a PEM file with the CAs");
        return s3;
    }

    // The settings come first, and then the environment in the order of AWS's own clients.
    Expected<os::S3CredentialSource, InputError> credential_source() const {
        os::S3CredentialSource source{.fixed = {text(settings::rsm_config_s3_access_key_id.key),
                                                text(settings::rsm_config_s3_secret_access_key.key),
                                                ""},
                                      .file = text(settings::rsm_config_s3_credentials_file.key)};
        if (source.fixed.access_key_id.empty() && source.fixed.secret_access_key.empty() &&
            source.file.empty())
            source = credentials_of_environment();
        if (!os::environment("AWS_PROFILE").empty())
            source.profile = os::environment("AWS_PROFILE");
        if (source.fixed.is_complete() || (source.file.empty() && !source.url.empty()))
            return source;
        if (source.file.empty()) {
            return reject("the credentials of S3 are missing",
                          "set both rsm.config.s3.access.key.id and "
                          "rsm.config.s3.secret.access.key, or rsm.config.s3.credentials.file, or "
                          "the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        const auto read = os::read_s3_credentials(source);
        if (read) return source;
        return reject("the file with the credentials of S3 is unusable: " + read.error().detail,
                      "correct the file, or rsm.config.s3.credentials.file");
    }

    // Ends with a slash.
    Expected<std::string, InputError> bucket_url(const std::string& region) const {
        const std::string bucket = text(settings::rsm_config_s3_bucket.key);
        if (bucket.empty() || !is_plain_text(bucket, "._-")) {
            return reject("rsm.config.s3.bucket is missing or not valid",
                          "set it to the name of an existing bucket, without s3://");
        }
        const std::string own = text(settings::rsm_config_s3_endpoint.key);
        std::string host = own.empty() ? fmt::format("https://s3.{}.amazonaws.com", region) : own;
        const std::string scheme = host.starts_with("http://") ? "http://" : "https://";
        const bool has_scheme = host.starts_with(scheme);
        host.erase(0, scheme.size());
        if (host.ends_with('/')) host.pop_back();
        if (!has_scheme || host.empty() || !is_plain_text(host, "._-:[]")) {
            return reject("rsm.config.s3.endpoint is not valid",
                          "use https://HOST[:PORT] or http://HOST[:PORT], without a user or path");
        }
        // The certificate of AWS does not cover a host name with a bucket that has a dot.
        const bool prefers_path = !own.empty() || bucket.find('.') != bucket.npos;
        const std::string style =
            text(settings::rsm_config_s3_addressing.key, prefers_path ? "path" : "host");
        if (style == "path") return fmt::format("{}{}/{}/", scheme, host, bucket);
        if (style == "host") return fmt::format("{}{}.{}/", scheme, bucket, host);
        return reject("rsm.config.s3.addressing is not valid", "use path or host");
    }

    // The prefix is empty, or ends with a slash.
    Expected<std::string, InputError> key_prefix() const {
        const std::string written = text(settings::rsm_config_s3_prefix.key);
        std::string prefix;
        for (const std::string_view part : split_list(written, '/')) {
            if (!is_plain_text(part, "._-") || part == "." || part == "..") {
                return reject("rsm.config.s3.prefix is not valid",
                              "use names of letters, digits and ._- with slashes between them");
            }
            if (!part.empty()) prefix += fmt::format("{}/", part);
        }
        return prefix;
    }

    const broker::Config& config_;
    const std::string& where_;
};

}  // namespace

Expected<std::optional<StoreSettings>, InputError> read_store_settings(const broker::Config& config,
                                                                       const std::string& where) {
    return StoreSettingReader(config, where).read();
}

std::string default_store_directory(const std::string& log_directory) {
    return os::absolute_path(log_directory) + "-store";
}

Expected<std::shared_ptr<os::BlockingStore>, InputError> open_store(const StoreSettings& settings) {
    using Store = std::shared_ptr<os::BlockingStore>;
    if (settings.s3) return Store(os::make_s3_store(*settings.s3));
    if (settings.creates_directory) {
        const auto made = os::create_private_directory(settings.directory);
        if (!made) {
            return Unexpected{InputError{settings::rsm_config_dir.key,
                                         made.error().text(),
                                         {},
                                         "set it to a directory that this user can write"}};
        }
        // Version 1.0 has created this directory and its objects for all to read.
        ignore(::chmod(settings.directory.c_str(), os::owner_directory_mode),
               "it can be a mount point of another user");
    }
    return Store(os::make_directory_store(settings.directory));
}

}  // namespace glasslog::cli
