#include "core/zookeeper/server/four_letter_words.hpp"

#include <algorithm>
#include <array>

namespace glasslog::zookeeper {
namespace {

// Clients choose features by the number; it is the release whose behaviour was compared.
constexpr std::string_view release = "3.9.3-glasslog, built on 2026-12-26 00:00 UTC";
constexpr std::size_t text_bytes_max = 16U << 20;

// "Fri Dec 18 18:26:03 UTC 2026"; valid from 1970 to 2099.
std::string java_date(WallTime time) {
    const std::int64_t seconds =
        std::clamp<std::int64_t>(time.milliseconds() / 1000, 0, UINT32_MAX);
    auto day = static_cast<std::size_t>(seconds / 86'400);
    const std::string_view weekday =
        std::string_view("ThuFriSatSunMonTueWed").substr(day % 7 * 3, 3);
    std::size_t month = 1970 * 12;
    for (;; ++month) {
        constexpr std::array<std::size_t, 12>
            lengths{31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
        const std::size_t length = lengths[month % 12] + (month % 48 == 1 ? 1 : 0);
        if (day < length) break;
        day -= length;
    }
    return fmt::format(
        "{} {} {:02} {:02}:{:02}:{:02} UTC {}",
        weekday,
        std::string_view("JanFebMarAprMayJunJulAugSepOctNovDec").substr(month % 12 * 3, 3),
        day + 1,
        seconds / 3600 % 24,
        seconds / 60 % 60,
        seconds % 60,
        month / 12);
}

class WordAnswer {
public:
    WordAnswer(Member& member, const Config& config, const ServerFacts& facts)
        : member_(member),
          state_(member.state()),
          tree_(member.tree().state()),
          config_(config),
          facts_(facts) {}

    void ruok() { text += "imok"; }

    void isro() {
        text += state_.role == Role::looking     ? "null"
                : state_.role == Role::read_only ? "ro"
                                                 : "rw";
    }

    void envi() { add("Environment:\nzookeeper.version={}\n", release); }

    void srvr() {
        add("Zookeeper version: {}\n", release);
        summary();
    }

    void stat() {
        add("Zookeeper version: {}\nClients:\n", release);
        for (const auto& [id, connection] : state_.connections)
            add("{})\n", line_of(connection));
        text += '\n';
        summary();
    }

    void cons() {
        for (const auto& [id, connection] : state_.connections)
            add("{}{})\n", line_of(connection), session_of(connection));
        text += '\n';
    }

    void conf() {
        const auto port = [](const auto& endpoint) { return endpoint ? int{endpoint->port} : -1; };
        const MemberOptions& options = member_.options();
        add("clientPort={}\nsecureClientPort={}\n",
            port(config_.client_endpoint),
            port(config_.secure_endpoint));
        add("dataDir={0}\ndataDirSize={1}\ndataLogDir={0}\ndataLogSize={2}\n",
            config_.directory,
            tree_.znodes.bytes(),
            facts_.log_bytes);
        add("tickTime={}\nmaxClientCnxns={}\n",
            options.tick.milliseconds(),
            config_.host_connection_count_max);
        add("minSessionTimeout={}\n", options.session_timeout_min.milliseconds());
        add("maxSessionTimeout={}\n", options.session_timeout_max.milliseconds());
        add("clientPortListenBacklog=-1\nserverId={}\n", options.id);
        if (config_.servers.empty()) return;
        const ServerAddress& own = config_.servers.at(options.id);
        add("initLimit={}\nsyncLimit={}\nelectionAlg=3\n", config_.init_limit, config_.sync_limit);
        add("electionPort={}\nquorumPort={}\n", own.election_port, own.quorum_port);
        add("peerType={}\nmembership: \n{}", facts_.is_observer ? 1 : 0, member_.tree().config());
    }

    void mntr() {
        const Traffic& traffic = state_.traffic;
        add("zk_version\t{}\nzk_server_state\t{}\n", release, mode());
        add("zk_avg_latency\t{}\n", average_latency(traffic));
        metric("min_latency", traffic.latency_min);
        metric("max_latency", traffic.latency_max);
        metric("packets_received", traffic.received_count);
        metric("packets_sent", traffic.sent_count);
        metric("num_alive_connections", std::ssize(state_.connections));
        metric("outstanding_requests", static_cast<std::int64_t>(state_.unanswered_count));
        metric("znode_count", static_cast<std::int64_t>(tree_.znodes.size()));
        metric("watch_count", std::ssize(state_.watches.all()));
        metric("ephemerals_count", std::ssize(tree_.znodes.ephemerals()));
        metric("approximate_data_size", tree_.znodes.bytes());
        metric("global_sessions", std::ssize(tree_.sessions));
        metric("uptime", (facts_.now - Instant()).milliseconds());
        metric("glasslog_damage_found", facts_.damage.found_count);
        metric("glasslog_damage_repaired", facts_.damage.repaired_count);
        metric("glasslog_torn_tails", facts_.damage.torn_count);
        if (state_.role != Role::leader || config_.servers.empty()) return;
        metric("learners", facts_.learner_count);
        metric("synced_followers", facts_.synced_follower_count);
        metric("pending_syncs", 0);
    }

    void dump() {
        text += "SessionTracker dump:\n";
        if (state_.role == Role::leader) {
            deadlines();
        } else {
            add("Global Sessions({}):\n", tree_.sessions.size());
            for (const auto& [id, session] : tree_.sessions)
                add("{}\t{}ms\n", hex(id), session.timeout_ms);
        }
        Groups groups;
        for (const auto& [owner, path] : tree_.znodes.ephemerals())
            groups[hex(owner) + ':'].push_back(path);
        add("ephemeral nodes dump:\nSessions with Ephemerals ({}):\n", groups.size());
        list(groups);
        add("Connections dump:\nConnections Sets (1)/({}):\n", state_.connections.size());
        for (const auto& [id, one] : state_.connections)
            add("\tip: /{}:{} sessionId: {}\n", one.peer.host, one.peer.port, hex(one.session));
    }

    void wchs() {
        std::set<ConnectionId> connections;
        std::set<std::string_view> paths;
        for (const WatchEntry& watch : state_.watches.all()) {
            connections.insert(watch.connection);
            paths.insert(watch.path);
        }
        add("{} connections watching {} paths\n", connections.size(), paths.size());
        add("Total watches:{}\n", state_.watches.all().size());
    }

    void wchc() { watches(true); }

    void wchp() { watches(false); }

    void dirs() {
        add("datadir_size: {}\nlogdir_size: {}\n", tree_.znodes.bytes(), facts_.log_bytes);
    }

    void srst() {
        member_.reset_server_traffic();
        text += "Server stats reset.\n";
    }

    void crst() {
        member_.reset_connection_traffic();
        text += "Connection stats reset.\n";
    }

    void unsupported() { text += "This command is not supported.\n"; }

    std::string text;

private:
    using Groups = std::map<std::string, std::vector<std::string>>;

    template <typename... Values>
    void add(fmt::format_string<const Values&...> format, const Values&... values) {
        if (text.size() < text_bytes_max) text += fmt::format(format, values...);
    }

    void metric(std::string_view key, std::int64_t value) { add("zk_{}\t{}\n", key, value); }

    void list(const Groups& groups) {
        for (const auto& [title, lines] : groups) {
            add("{}\n", title);
            for (const std::string& line : lines)
                add("\t{}\n", line);
        }
    }

    const char* mode() const {
        if (state_.role == Role::read_only) return "read-only";
        if (config_.servers.empty()) return "standalone";
        if (state_.role == Role::leader) return "leader";
        return facts_.is_observer ? "observer" : "follower";
    }

    static std::string average_latency(const Traffic& traffic) {
        const std::int64_t scaled =
            traffic.latency_sum * 10'000 / std::max<std::int64_t>(traffic.reply_count, 1);
        return fmt::format("{}.{:04}", scaled / 10'000, scaled % 10'000);
    }

    void summary() {
        const Traffic& traffic = state_.traffic;
        add("Latency min/avg/max: {}/{}/{}\n",
            traffic.latency_min,
            average_latency(traffic),
            traffic.latency_max);
        add("Received: {}\nSent: {}\n", traffic.received_count, traffic.sent_count);
        add("Connections: {}\nOutstanding: {}\n",
            state_.connections.size(),
            state_.unanswered_count);
        add("Zxid: {}\nMode: {}\nNode count: {}\n", hex(tree_.zxid), mode(), tree_.znodes.size());
    }

    static std::string line_of(const ClientConnection& connection) {
        return fmt::format(" /{}:{}[{}](queued={},recved={},sent={}",
                           connection.peer.host,
                           connection.peer.port,
                           connection.session == no_session ? 0 : 1,
                           connection.unanswered.size(),
                           connection.traffic.received_count,
                           connection.traffic.sent_count);
    }

    std::string session_of(const ClientConnection& connection) const {
        if (connection.session == no_session) return "";
        const Traffic& traffic = connection.traffic;
        std::string operation = name(connection.last_request.op).substr(0, 4);
        for (char& c : operation)
            c = c >= 'a' ? static_cast<char>(c - 'a' + 'A') : c;
        return fmt::format(
            ",sid={},lop={},est={},to={},lcxid=0x{:x},lzxid={},lresp={},llat={},minlat={},avglat={}"
            ",maxlat={}",
            hex(connection.session),
            operation,
            (facts_.wall - (facts_.now - connection.opened_at)).milliseconds(),
            connection.timeout.milliseconds(),
            std::max(connection.last_request.xid, 0),
            hex(connection.last_zxid),
            (connection.last_received - Instant()).milliseconds(),
            traffic.latency_last,
            traffic.latency_min,
            traffic.latency_sum / std::max<std::int64_t>(traffic.reply_count, 1),
            traffic.latency_max);
    }

    void deadlines() {
        std::map<Instant, std::vector<SessionId>> sets;
        for (const auto& [session, deadline] : state_.expiry.deadlines())
            sets[deadline].push_back(session);
        add("Session Sets ({})/({}):\n", sets.size(), state_.expiry.deadlines().size());
        for (const auto& [deadline, sessions] : sets) {
            add("{} expire at {}:\n",
                sessions.size(),
                java_date(facts_.wall + (deadline - facts_.now)));
            for (const SessionId session : sessions)
                add("\t{}\n", hex(session));
        }
    }

    void watches(bool is_by_session) {
        Groups groups;
        for (const WatchEntry& watch : state_.watches.all()) {
            const std::string session = hex(state_.connections.at(watch.connection).session);
            auto& lines = groups[is_by_session ? session : watch.path];
            const std::string& line = is_by_session ? watch.path : session;
            if (lines.empty() || lines.back() != line) lines.push_back(line);
        }
        list(groups);
        text += '\n';
    }

    Member& member_;
    const MemberState& state_;
    const TreeState& tree_;
    const Config& config_;
    const ServerFacts& facts_;
};

struct Word {
    std::string_view text;
    void (WordAnswer::*write)();
    bool needs_quorum = true;
};

constexpr std::array all_words{Word{"conf", &WordAnswer::conf},
                               Word{"cons", &WordAnswer::cons},
                               Word{"crst", &WordAnswer::crst},
                               Word{"dirs", &WordAnswer::dirs},
                               Word{"dump", &WordAnswer::dump},
                               Word{"envi", &WordAnswer::envi, false},
                               Word{"gtmk", &WordAnswer::unsupported},
                               Word{"hash", &WordAnswer::unsupported},
                               Word{"isro", &WordAnswer::isro, false},
                               Word{"mntr", &WordAnswer::mntr},
                               Word{"ruok", &WordAnswer::ruok, false},
                               Word{"srst", &WordAnswer::srst},
                               Word{"srvr", &WordAnswer::srvr},
                               Word{"stat", &WordAnswer::stat},
                               Word{"stmk", &WordAnswer::unsupported},
                               Word{"wchc", &WordAnswer::wchc},
                               Word{"wchp", &WordAnswer::wchp},
                               Word{"wchs", &WordAnswer::wchs}};

}  // namespace

bool is_four_letter_word(std::string_view text) {
    return std::ranges::find(all_words, text, &Word::text) != all_words.end();
}

std::string answer_word(std::string_view word,
                        Member& member,
                        const Config& config,
                        const ServerFacts& facts) {
    const auto found = std::ranges::find(all_words, word, &Word::text);
    // A word needs no login and passes no ACL, and `dump` and `wchp` list paths and sessions. So
    // only the words that the operator has allowed are answered. The test
    // `AnswersOnlyWordsOfTheWhitelistAndFewWithoutAQuorum` checks it.
    const bool is_allowed = config.words.contains("*") || config.words.contains(std::string(word));
    if (found == all_words.end() || !is_allowed)
        return fmt::format("{} is not executed because it is not in the whitelist.\n", word);
    if (found->needs_quorum && member.state().role == Role::looking)
        return "This ZooKeeper instance is not currently serving requests\n";
    WordAnswer answer(member, config, facts);
    (answer.*found->write)();
    return std::move(answer.text);
}

}  // namespace glasslog::zookeeper
