#pragma once

// The disks of a node. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct ReplicaPlaced {
    static constexpr KindFacts kind{85, "replica_placed", Level::state};
    static constexpr auto about =
        "A replica was found or created in a log directory, or has moved there. Only a broker "
        "with several directories emits this.";

    std::string topic;
    PartitionIndex partition;
    std::string directory;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} is in log directory {directory}");
    }

    static void walk(auto& self, auto& w) {
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("directory", self.directory);
    }
};

struct DirectoryFailed {
    static constexpr KindFacts kind{86, "directory_failed", Level::state};
    static constexpr auto about =
        "The replicas in this log directory are offline until the broker restarts.";

    std::string directory;
    std::string reason;

    Sentence sentence() const { return tr_later("log directory {directory} fails: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("directory", self.directory);
        w.field("reason", self.reason);
    }
};

struct DiskSynced {
    static constexpr KindFacts kind{100, "disk_synced", Level::bytes};
    static constexpr auto about =
        "A sync has completed, so the first `bytes` of the file are durable.";

    std::string path;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return Sentence::plural("{path} synced, {bytes} byte",
                                "{path} synced, {bytes} bytes",
                                bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("bytes", self.bytes);
    }
};

struct DiskFailed {
    static constexpr KindFacts kind{101, "disk_failed", Level::log};
    static constexpr auto about =
        "An `operation` on a file, such as `append`, `read` or `sync`, has failed with the I/O "
        "error `error`.";

    std::string path;
    std::string operation;
    std::string error;

    Sentence sentence() const { return tr_later("{operation} of {path} fails: {error}"); }

    bool is_sync() const { return operation == "sync"; }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("operation", self.operation);
        w.field("error", self.error);
    }
};

struct DiskState {
    static constexpr KindFacts kind{102, "disk_state", Level::state};
    static constexpr auto about =
        "A fault of the disk has begun or ended. `state` is the name of the new fault, `failing` "
        "while other faults last, or `healthy`.";

    static constexpr auto healthy = tr_later("healthy");

    std::string state;

    Sentence sentence() const { return tr_later("disk is {state}"); }

    static void walk(auto& self, auto& w) { w.field("state", self.state); }
};

struct DiskCrashed {
    static constexpr KindFacts kind{103, "disk_crashed", Level::state};
    static constexpr auto about =
        "A power loss has kept `kept_bytes` of the `written_bytes` of a file that were not "
        "synced.";

    std::string path;
    std::int64_t written_bytes = 0;
    std::int64_t kept_bytes = 0;
    bool is_torn = false;  // the last kept sector ends inside a write

    Sentence sentence() const {
        return Sentence::plural("{path}: {kept_bytes} of {written_bytes} unsynced byte survived",
                                "{path}: {kept_bytes} of {written_bytes} unsynced bytes survived",
                                written_bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("written_bytes", self.written_bytes);
        w.field("kept_bytes", self.kept_bytes);
        w.field("is_torn", self.is_torn);
    }
};

struct DamageFound {
    static constexpr KindFacts kind{104, "damage_found", Level::state};
    static constexpr auto about =
        "A file is missing, or does not have what the node wrote. No crash explains that.";

    std::string path;
    std::string reason;

    Sentence sentence() const { return tr_later("finds {path} damaged: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("reason", self.reason);
    }
};

struct DamageRepaired {
    static constexpr KindFacts kind{105, "damage_repaired", Level::state};
    static constexpr auto about =
        "A damaged file was rebuilt, or its content was fetched from another replica.";

    std::string path;

    Sentence sentence() const { return tr_later("has repaired {path}"); }

    static void walk(auto& self, auto& w) { w.field("path", self.path); }
};

struct BytesSetAside {
    static constexpr KindFacts kind{106, "bytes_set_aside", Level::state};
    static constexpr auto about = "Bytes were removed from a log, and are kept in the file `path`.";

    std::string path;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return Sentence::plural("sets {bytes} byte aside in {path}",
                                "sets {bytes} bytes aside in {path}",
                                bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("bytes", self.bytes);
    }
};

struct DiskKinds : KindList<ReplicaPlaced,
                            DirectoryFailed,
                            DiskSynced,
                            DiskFailed,
                            DiskState,
                            DiskCrashed,
                            DamageFound,
                            DamageRepaired,
                            BytesSetAside> {
    static constexpr auto title = "Disks";
    static constexpr auto about =
        "These events describe the log directories and files of their node.";
};

}  // namespace glasslog::trace::kinds
