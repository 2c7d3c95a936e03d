#pragma once

// One Member with three connections, and a log that can delay, repeat and lose commands. Each step
// is taken from the fuzzer's input.

#include "core/base/check.hpp"
#include "core/zookeeper/member/member.hpp"
#include "tests/fuzz/zookeeper/input.hpp"

namespace glasslog::zookeeper::test {

class ServerLab {
public:
    explicit ServerLab(FuzzInput& input) : input_(input), member_(options(input.byte())) {
        member_.set_traced(true);
        execute(member_.enter(now_, Role::leader));
    }

    void step() {
        const std::uint8_t choice = input_.byte();
        Link& link = links_[choice % links_.size()];
        if (choice < 200) send(link);
        if (choice < 170 || (choice >= 200 && choice < 215)) apply_log();
        if (choice >= 215 && choice < 225) execute(member_.disconnect(link.id));
        if (choice >= 225 && choice < 240) pass_time(Duration::milliseconds(50 * input_.byte()));
        if (choice >= 240 && choice < 245) execute(member_.enter(now_, Role(choice % 4)));
        if (choice >= 245 && choice < 253) submit_again();
        if (choice == 253) log_.clear();
        if (choice == 254)
            execute(member_.load(now_, *Tree::of_snapshot(member_.tree().snapshot())));
        check_state();
    }

    Member& member() { return member_; }

    Instant now() const { return now_; }

private:
    struct Link {
        ConnectionId id;
        bool has_greeting = false;  // the server's
    };

    static MemberOptions options(std::uint8_t with) {
        MemberOptions made{.unused_check_interval = Duration::seconds(1)};
        made.policy = {.allows_ttl = true, .allows_reconfig = true, .skips_acl = (with & 1) != 0};
        if ((with & 2) != 0) made.watch_bytes_max = 600;
        if ((with & 4) != 0) made.unanswered_count_max = 2;
        made.authentication.requires_sasl = with >= 240;
        made.authentication.super_digest = "alice:secret";
        made.authentication.begin_sasl = [] {
            return [](std::string_view token) -> Expected<protocol::SaslStep, std::string> {
                if (token.empty()) return protocol::SaslStep{"challenge"};
                if (token == "x") return Unexpected{"wrong password"};
                return protocol::SaslStep{"", std::string(token)};
            };
        };
        return made;
    }

    void send(Link& link) {
        if (!member_.state().connections.contains(link.id)) return connect(link);
        const Bytes frame = input_.frame();
        if (member_.is_ready_for(link.id, frame.view()))
            execute(member_.receive(now_, link.id, frame));
    }

    void connect(Link& link) {
        const std::string password(password_bytes, 'p');
        const std::uint8_t with = input_.byte();
        link = {ConnectionId(++connection_count_)};
        member_.open(now_, link.id, {(with & 1) != 0 ? "10.0.0.1" : "::1", 1});
        ConnectRequest request{.timeout_ms = input_.number<std::int32_t>()};
        const auto& sessions = member_.tree().state().sessions;
        if ((with & 2) != 0 && !sessions.empty()) request.session = sessions.begin()->first;
        if ((with & 4) != 0) request.password = password;
        if ((with & 8) != 0) request.accepts_read_only = true;
        const Bytes frame = with < 240 ? encode(request) : Bytes::copy_of(as_bytes(input_.text()));
        execute(member_.greet(now_, link.id, frame.view(), password));
    }

    void apply_log() {
        for (const Command& command : std::exchange(log_, {})) {
            const Stamp stamp{++offset_, LeaderEpoch(1), wall().milliseconds()};
            execute(member_.apply(now_, *decode_command(encode(command).view()), stamp));
        }
    }

    void submit_again() {
        for (Command& command : member_.unanswered())
            log_.push_back(std::move(command));
    }

    void pass_time(Duration time) {
        now_ = now_ + time;
        execute(member_.on_timer(now_, wall()));
    }

    WallTime wall() const { return WallTime() + (now_ - Instant()); }

    // A client must be able to decode all that the server sends.
    void execute(MemberEffects effects) {
        for (const Output& output : effects.outputs) {
            const auto link = std::ranges::find(links_, output.connection, &Link::id);
            CHECK(link != links_.end());
            const ByteView frame = output.frame.view();
            const bool is_first = !std::exchange(link->has_greeting, true);
            if (is_first) CHECK(decode_connect_response(frame).has_value());
            if (!is_first) CHECK(decode_reply(frame, output.header.op).has_value());
        }
        log_.insert(log_.end(), effects.submit.begin(), effects.submit.end());
        log_.insert(log_.end(), effects.propose.begin(), effects.propose.end());
    }

    // Nothing outlives its connection or its session.
    void check_state() const {
        const MemberState& state = member_.state();
        for (const WatchEntry& watch : state.watches.all())
            CHECK(state.connections.contains(watch.connection));
        for (const auto& [session, connection] : state.by_session)
            CHECK(state.connections.contains(connection));
        for (const auto& [session, path] : member_.tree().state().znodes.ephemerals())
            CHECK(member_.tree().state().sessions.contains(session));
        CHECK(state.unanswered_count == member_.unanswered().size());
    }

    FuzzInput& input_;
    Member member_;
    Instant now_;
    std::array<Link, 3> links_;
    std::uint64_t connection_count_ = 0;
    std::vector<Command> log_;
    Offset offset_{0};
};

}  // namespace glasslog::zookeeper::test
