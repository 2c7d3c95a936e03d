#pragma once

// What the applications of a staged scenario know, but no broker sees. kind.hpp explains the
// declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

enum class PositionStep : std::uint8_t { reached, stored, restored };

constexpr auto spellings(PositionStep) {
    return std::array{"reached", "stored", "restored"};
}

enum class HaltCause : std::uint8_t { fenced, schema_refused, record_unreadable };

constexpr auto spellings(HaltCause) {
    return std::array{"fenced", "schema refused", "record unreadable"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct ClientConfigured {
    static constexpr KindFacts kind{407, "client_configured", Level::state, Interest::routine};
    static constexpr auto about =
        "A client starts with these settings. It writes its results or positions to the topic "
        "`output`, and writes or needs the `fields`. Empty texts do not apply.";

    std::string transactional_id = {};
    bool is_read_committed = false;
    std::string output = {};
    NameList fields = {};
    std::string user = {};
    bool has_tls = false;

    Sentence sentence() const { return tr_later("reads its settings"); }

    static void walk(auto& self, auto& w) {
        w.field("transactional_id", self.transactional_id);
        w.field("is_read_committed", self.is_read_committed);
        w.field("output", self.output);
        w.field("fields", self.fields);
        w.field("user", self.user);
        w.field("has_tls", self.has_tls);
    }
};

struct RowFound {
    static constexpr KindFacts kind{408, "row_found", Level::state, Interest::routine};
    static constexpr auto about =
        "The database of a source connector has this row. The connector lists all rows at each "
        "start.";

    std::string key;
    std::string value;

    Sentence sentence() const { return tr_later("finds the row {key}={value}"); }

    static void walk(auto& self, auto& w) {
        w.field("key", self.key);
        w.field("value", self.value);
    }
};

struct PositionChanged {
    static constexpr KindFacts kind{409, "position_changed", Level::state, Interest::routine};
    static constexpr auto about =
        "A source connector or a job is done with `position` rows or offsets, has stored that "
        "position, or has returned to it at its start. With `has_counts`, a job has stored its "
        "counts as well.";

    Word<PositionStep> step;
    std::int64_t position = 0;
    bool has_counts = false;

    Sentence sentence() const {
        return step == PositionStep::stored ? tr_later("stores the position {position}")
                                            : tr_later("is at the position {position}");
    }

    static void walk(auto& self, auto& w) {
        w.field("step", self.step);
        w.field("position", self.position);
        w.field("has_counts", self.has_counts);
    }
};

struct SchemaJudged {
    static constexpr KindFacts kind{410, "schema_judged", Level::state, Interest::routine};
    static constexpr auto about =
        "A registry has given this `id` to a new schema, or has refused the schema if `id` is 0.";

    NameList fields;
    std::int32_t id = 0;

    Sentence sentence() const {
        return id == 0 ? tr_later("refuses the schema {fields}")
                       : tr_later("accepts the schema {fields}");
    }

    static void walk(auto& self, auto& w) {
        w.field("fields", self.fields);
        w.field("id", self.id);
    }
};

struct ClientHalted {
    static constexpr KindFacts kind{411, "client_halted", Level::state, Interest::routine};
    static constexpr auto about =
        "An application cannot continue. The other fields name the record that it cannot read, if "
        "that is the `cause`.";

    Word<HaltCause> cause;
    std::string topic = {};
    PartitionIndex partition = PartitionIndex(-1);
    Offset offset = no_offset;

    Sentence sentence() const { return tr_later("cannot continue"); }

    static void walk(auto& self, auto& w) {
        w.field("cause", self.cause);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

struct AclChanged {
    static constexpr KindFacts kind{412, "acl_changed", Level::state, Interest::routine};
    static constexpr auto about =
        "An ACL exists from the start, or the operator has added or removed it. `rule` is as in "
        "`access_denied`. `operation` is Kafka's number. A `user` or `resource` of `*` stands for "
        "all, and a prefix ends in `*`.";

    std::string rule;
    bool is_added = true;
    bool is_allowing = true;
    std::string user;
    std::int8_t operation = 0;
    std::string resource;

    Sentence sentence() const {
        return is_added ? tr_later("ACL added: {rule}") : tr_later("ACL removed: {rule}");
    }

    static void walk(auto& self, auto& w) {
        w.field("rule", self.rule);
        w.field("is_added", self.is_added);
        w.field("is_allowing", self.is_allowing);
        w.field("user", self.user);
        w.field("operation", self.operation);
        w.field("resource", self.resource);
    }
};

struct ApplicationKinds : KindList<ClientConfigured,
                                   RowFound,
                                   PositionChanged,
                                   SchemaJudged,
                                   ClientHalted,
                                   AclChanged> {
    static constexpr auto title = "Applications on the stage";
    static constexpr auto about = "Only a scenario with a `stage` line has these events.";
};

}  // namespace glasslog::trace::kinds
