#include "gui/stage/model/terms.hpp"

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

// Marks a text that Translator::in_context() translates later.
constexpr std::string_view in_context(std::string_view /*context*/, std::string_view english) {
    return english;
}

constexpr Term term_catalogue[] = {
    {"what-is-a-log",
     in_context("term", "producer|producers"),
     tr_later("A program that writes records to Kafka. It does not know who will read them.")},
    {"what-is-a-log",
     in_context("term", "record|records"),
     tr_later("One thing that has happened, such as an order. It is also called a message or an "
              "event. Once written, it never changes.")},
    {"what-is-a-log",
     in_context("term", "topic|topics"),
     tr_later("The name under which Kafka keeps records of one kind, such as all orders.")},
    {"what-is-a-log",
     in_context("term", "log|logs"),
     tr_later("A row of records in the order of their arrival. New ones go to its end, and "
              "reading removes nothing.")},
    {"what-is-a-log",
     in_context("term", "offset|offsets"),
     tr_later("The number of a record's place in its log, counted from 0.")},
    {"what-is-a-log",
     in_context("term", "value|values"),
     tr_later("What a record says. Kafka stores it as bytes, and does not interpret it.")},
    {"what-is-a-log",
     in_context("term", "consumer|consumers"),
     tr_later("A program that reads records at its own pace. They stay in the log for others.")},
    {"keys-and-order",
     in_context("term", "key|keys"),
     tr_later("Whom a record is about, such as a customer. Records with the same key go to the "
              "same partition, so they stay in order.")},
    {"keys-and-order",
     in_context("term", "partition|partitions"),
     tr_later("One of the logs into which a topic is split. It is a part, and not a copy. "
              "Records are in order only within a partition.")},
    {"group-sharing",
     in_context("term", "group|groups|consumer group"),
     tr_later("Consumers that share one job. Each partition is read by one of them. Every group "
              "gets all records.")},
    {"group-sharing",
     in_context("term", "bookmark|bookmarks"),
     tr_later("Where a group will go on reading in a partition. Kafka calls it the committed "
              "offset.")},
    {"group-sharing",
     in_context("term", "lag|lags"),
     tr_later("How many records a consumer still has to read. They wait in the log, and the "
              "producer is not slowed down.")},
    {"textbook",
     in_context("term", "broker|brokers"),
     tr_later("A server of Kafka. It stores partitions, takes records from producers, and gives "
              "them to consumers.")},
    {"textbook",
     in_context("term", "cluster|clusters"),
     tr_later("Several brokers that work together as one Kafka.")},
    {"textbook",
     in_context("term", "replica|replicas"),
     tr_later("One of the copies of a partition. Each is on a different broker, so the records "
              "outlive a broker that fails.")},
    {"textbook",
     in_context("term", "leader|leaders"),
     tr_later("The one that the others copy. The leader of a partition is the replica to which "
              "producers write, and from which consumers read.")},
    {"textbook",
     in_context("term", "follower|followers"),
     tr_later("A replica that copies the leader's log, and can take its place.")},
    {"controller-failover",
     in_context("term", "controller|controllers"),
     tr_later("The server that notices when a broker fails, and chooses the leader of each "
              "partition. One is active, and the others stand by.")},
    {"controller-failover",
     in_context("term", "metadata"),
     tr_later("What a cluster knows about itself: its brokers, its topics, and who leads each "
              "partition.")},
    {"controller-failover",
     in_context("term", "KRaft"),
     tr_later("The way in which controllers keep the metadata in a log of their own, and vote "
              "for the active one. It has replaced ZooKeeper.")},
    {"controller-failover",
     in_context("term", "ZooKeeper"),
     tr_later("A separate service that helps programs to agree. Kafka used to keep its metadata "
              "there, but never its records. Kafka 4.0 dropped it.")},
    {"batch-or-stream",
     in_context("term", "batch|batches"),
     tr_later("Records that are collected first, and then handled together. That saves work, "
              "but the first one has to wait.")},
    {"batch-or-stream",
     in_context("term", "stream|streams|streaming"),
     tr_later("A flow of records without an end, in which each is handled as soon as it "
              "arrives.")},
    {"online-shop",
     in_context("term", "Kafka Connect|Connect"),
     tr_later("The part of Kafka that runs connectors, so that data moves in and out without a "
              "program of your own.")},
    {"online-shop",
     in_context("term", "connector|connectors"),
     tr_later("A ready-made program that copies data between Kafka and another system, such as "
              "a database.")},
    {"online-shop",
     in_context("term", "source|source connector"),
     tr_later("A connector that brings data from another system into a topic.")},
    {"online-shop",
     in_context("term", "sink|sink connector"),
     tr_later("A connector that takes the records of a topic to another system.")},
    {"online-shop",
     in_context("term", "Flink"),
     tr_later("A separate system that computes with streams: it counts, filters and joins "
              "records. Brokers only store them.")},
    {"consumer-away",
     in_context("term", "commit|commits|committed|committing"),
     tr_later("To make something final. A consumer commits to save its bookmark in Kafka. A "
              "producer commits a transaction to make its records count.")},
    {"retention",
     in_context("term", "segment|segments"),
     tr_later("One of the files that make up a log. Only the newest, the active segment, gets "
              "new records.")},
    {"retention",
     in_context("term", "retention"),
     tr_later("How long records are kept, read or not: 7 days by default. Kafka deletes only "
              "whole segments.")},
    {"compaction",
     in_context("term", "compaction|compacted"),
     tr_later("A clean-up that removes a record if a newer one has the same key. The others "
              "keep their offsets.")},
    {"compaction",
     in_context("term", "tombstone|tombstones"),
     tr_later("A record with a key but no value. It says that this key is deleted.")},
    {"member-crash",
     in_context("term", "rebalance|rebalances|rebalancing"),
     tr_later("A group shares out its partitions again, because a member has come or gone. No "
              "record moves.")},
    {"member-crash",
     in_context("term", "heartbeat|heartbeats"),
     tr_later("A small message that a program sends regularly, to say that it is alive.")},
    {"member-crash",
     in_context("term", "session|sessions"),
     tr_later("The time during which a server counts a program as alive. It expires if the "
              "heartbeats stop for too long.")},
    {"member-crash",
     in_context("term", "coordinator|coordinators"),
     tr_later("The broker that keeps the members and the bookmarks of a group, or the state of "
              "a transaction.")},
    {"commit-order",
     in_context("term", "at most once"),
     tr_later("Commit first, then work. After a crash, a record may be skipped, but none is "
              "repeated.")},
    {"commit-order",
     in_context("term", "at least once"),
     tr_later("Work first, then commit. After a crash, a record may be repeated, but none is "
              "skipped.")},
    {"slow-member",
     in_context("term", "poll|polls|polled"),
     tr_later("The call with which a consumer asks for its next records. If it waits too long "
              "to call again, it loses its partitions.")},
    {"power-loss",
     in_context(
         "term",
         "confirmation|confirmations|confirm|confirms|confirmed|acknowledgement|acknowledged"),
     tr_later("The broker's answer that it has a record. Kafka calls it an acknowledgement. It "
              "does not mean that the record is on the disk.")},
    {"power-loss",
     in_context("term", "page cache"),
     tr_later("The memory in which the operating system holds data on its way to the disk. It "
              "survives the crash of a program, but not a power loss.")},
    {"bit-flip",
     in_context("term", "checksum|checksums"),
     tr_later("A number that is computed from data, and stored with it. If the two no longer "
              "match, the data is damaged.")},
    {"leader-crash",
     in_context("term", "failover|failovers|fail-over|fail-overs"),
     tr_later("Another server takes over the work of one that has failed.")},
    {"leader-crash",
     in_context("term", "election|elections"),
     tr_later("The choice of a new leader. For a partition, the controller decides alone. Among "
              "controllers, a majority decides.")},
    {"acks",
     in_context("term", "acks"),
     tr_later("Who must have a record before it counts as sent: nobody (0), the leader (1), or "
              "all replicas that are keeping up (all).")},
    {"slow-follower",
     in_context("term", "ISR|in-sync replica|in-sync replicas"),
     tr_later("The in-sync replicas: the leader, and the followers that keep up with it. "
              "acks=all waits only for these.")},
    {"slow-follower",
     in_context("term", "high watermark"),
     tr_later("The point up to which all in-sync replicas have the log. Consumers can read only "
              "that far.")},
    {"unclean-election",
     in_context("term", "unclean election|unclean"),
     tr_later("A replica that was behind becomes the leader. The partition works again, but "
              "confirmed records can be lost.")},
    {"cut-off-controller",
     in_context("term", "quorum|quorums"),
     tr_later("Servers that decide by majority, such as 2 of 3. Any two majorities have a "
              "member in common, so they cannot disagree.")},
    {"cut-off-controller",
     in_context("term", "epoch|epochs"),
     tr_later("A number that grows whenever a role changes hands. A request with an older "
              "one is refused.")},
    {"idempotence",
     in_context("term", "idempotence|idempotent"),
     tr_later("The broker recognizes a record that a producer sends again, and stores it only "
              "once. It does not outlast a restart of the producer.")},
    {"idempotence",
     in_context("term", "sequence number|sequence numbers"),
     tr_later("The number that an idempotent producer gives to each record, so that the broker "
              "notices repeats and gaps.")},
    {"transaction",
     in_context("term", "transaction|transactions"),
     tr_later("Several writes that count together, or not at all.")},
    {"transaction",
     in_context("term", "marker|markers|commit marker|abort marker"),
     tr_later("An entry in a log that says whether a transaction was committed or aborted. It "
              "takes up an offset, but applications never get it.")},
    {"read-committed",
     in_context("term", "last stable offset|LSO"),
     tr_later("Where the oldest open transaction begins. A consumer with read_committed waits "
              "there.")},
    {"zombie",
     in_context("term", "fencing|fenced"),
     tr_later("Refusing a program that has been replaced, but does not know it yet.")},
    {"stream-job",
     in_context("term", "checkpoint|checkpoints"),
     tr_later("A saved copy of what a job has computed, together with how far it has read. "
              "After a crash, the job goes on from there.")},
    {"schema-change",
     in_context("term", "schema|schemas"),
     tr_later("The names and types of the fields in a value. Producers and consumers must agree "
              "on it, because brokers do not check it.")},
    {"schema-change",
     in_context("term", "schema registry|registry"),
     tr_later("A separate service that stores schemas, and can refuse a change that would break "
              "their readers.")},
    {"watches",
     in_context("term", "znode|znodes"),
     tr_later("A small piece of data in ZooKeeper. It has a path, like a file.")},
    {"watches",
     in_context("term", "watch|watches"),
     tr_later("A request for a message when a znode changes. It fires once, and must then be set "
              "again.")},
    {"watches",
     in_context("term", "ephemeral"),
     tr_later("Such a znode is deleted when the session of its owner ends.")},
    {"fencing-token",
     in_context("term", "lock|locks"),
     tr_later("The right to be the only one who works on something. It can expire without its "
              "holder noticing.")},
    {"fencing-token",
     in_context("term", "fencing token|token|tokens"),
     tr_later("A number that grows with each new holder of a lock. The storage refuses a write "
              "that carries an older one.")},
    {"tls",
     in_context("term", "TLS"),
     tr_later("It encrypts a connection, so that nobody on the way can read it, or change it "
              "unnoticed.")},
    {"scram",
     in_context("term", "SASL"),
     tr_later("The part of Kafka's protocol in which a client proves who it is, for example "
              "with a password.")},
    {"scram",
     in_context("term", "SCRAM"),
     tr_later("A way to prove that you know a password without sending it.")},
    {"acls",
     in_context("term", "ACL|ACLs"),
     tr_later("A rule that says who may do what, such as read a topic. The letters stand for "
              "access control list.")},
    {"certificate",
     in_context("term", "certificate|certificates"),
     tr_later("A signed document with which a server proves who it is. It is valid only until a "
              "certain date.")},
    {"queue-or-log",
     in_context("term", "share group|share groups"),
     tr_later("A group whose members take single records, as from a queue. Many can work on one "
              "partition, but the order is lost.")},
    {"the-bill",
     in_context("term", "tiered storage"),
     tr_later("Old segments move from the brokers' disks to a cheaper store. Consumers can "
              "still read them.")},
};

// In UTF-8, this byte begins each accented letter of Portuguese. As in ASCII, the last byte of a
// small letter is 32 above that of its capital.
constexpr char accent_lead = '\xC3';

bool is_word_byte(std::string_view text, std::size_t at) {
    if (at >= text.size()) return false;
    const char c = text[at];
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == accent_lead || (at > 0 && text[at - 1] == accent_lead);
}

bool is_within_word(std::string_view text, std::size_t at) {
    if (at == 0 || at >= text.size() || text[at] != '.') return is_word_byte(text, at);
    return is_word_byte(text, at - 1) && is_word_byte(text, at + 1);
}

bool can_begin_word(std::string_view text, std::size_t at) {
    return at == 0 || !is_within_word(text, at - 1);
}

char capital_byte(std::string_view text, std::size_t at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    const bool is_accented = at > 0 && text[at - 1] == accent_lead;
    const bool is_small = is_accented ? byte >= 0xA0 : byte >= 'a' && byte <= 'z';
    return static_cast<char>(is_small ? byte - 32 : byte);
}

bool begins_with_words(std::string_view text, std::string_view words) {
    if (words.size() > text.size()) return false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        if (text[i] != words[i] && text[i] != capital_byte(words, i)) return false;
    }
    return !is_within_word(text, words.size());
}

std::vector<std::string> forms_of(const Term& term, const Translator& tr) {
    return split(tr.in_context("term", term.forms), '|');
}

struct TermForm {
    std::string words;
    const Term* term = nullptr;
};

// The stage searches all its texts in every frame, so the forms are indexed by the code of their
// language and their first byte as a capital.
using TermIndex = std::multimap<std::pair<std::string_view, char>, TermForm>;

TermIndex index_terms() {
    TermIndex index;
    Language language = Language::english;
    do {
        for (const Term& term : term_catalogue) {
            for (const std::string& form : forms_of(term, language))
                index.insert({{language.code, capital_byte(form, 0)}, {form, &term}});
        }
        language = next_language(language);
    } while (language != Language::english);
    return index;
}

// The result has no term if none begins there.
TermUse longest_term_at(std::string_view text, std::size_t at, Language language) {
    static const TermIndex index = index_terms();
    TermUse longest{nullptr, at, at};
    const auto [first, last] = index.equal_range({language.code, capital_byte(text, at)});
    for (auto entry = first; entry != last; ++entry) {
        const auto& [words, term] = entry->second;
        if (at + words.size() > longest.end && begins_with_words(text.substr(at), words))
            longest = {term, at, at + words.size()};
    }
    return longest;
}

}  // namespace

Explanation Term::explanation(const Translator& tr) const {
    std::string title = forms_of(*this, tr).front();
    const std::size_t initial = title.front() == accent_lead ? 1 : 0;
    title[initial] = capital_byte(title, initial);
    Explanation result{title, tr(meaning), {}, {}};
    if (!begins_with_words(title, name()))
        result.causes.push_back({std::nullopt, tr("In English: %1.", name())});
    return result;
}

std::span<const Term> terms() {
    return term_catalogue;
}

const Term* term_of(const Subject& subject) {
    const Term* const found = std::ranges::find(term_catalogue, subject, &Term::subject);
    return found == std::end(term_catalogue) ? nullptr : found;
}

std::vector<TermUse> find_terms(std::string_view text, const Translator& tr) {
    std::vector<TermUse> uses;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (!can_begin_word(text, at)) continue;
        const TermUse use = longest_term_at(text, at, tr.language());
        if (use.term != nullptr) uses.push_back(use);
        at = use.end;
    }
    return uses;
}

std::size_t find_words(std::string_view text, std::string_view words) {
    for (std::size_t at = 0; at < text.size() && !words.empty(); ++at) {
        if (can_begin_word(text, at) && begins_with_words(text.substr(at), words)) return at;
    }
    return std::string_view::npos;
}

}  // namespace glasslog::gui
