// As whom each client has logged in, the ACLs, and whom each of these refuses.

#include "core/protocol/acl.hpp"
#include "core/trace/kinds/security.hpp"
#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/subjects.hpp"

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t shown_acls_max = 6;

Caption subject_of_acl(const kinds::AclChanged& acl) {
    const bool is_for_all = acl.user == "*";
    if (acl.is_allowing)
        return {is_for_all ? phrase("allow everyone") : phrase("allow %1", acl.user),
                Tone::good,
                Icon::check};
    return {is_for_all ? phrase("deny everyone") : phrase("deny %1", acl.user),
            Tone::plain,
            Icon::cross};
}

Phrase action_of_acl(const kinds::AclChanged& acl) {
    using protocol::AclOperation;
    const AclOperation operation{acl.operation};
    if (operation == AclOperation::read) return phrase("to read “%1”", acl.resource);
    if (operation == AclOperation::write) return phrase("to write “%1”", acl.resource);
    if (operation == AclOperation::all) return phrase("anything in “%1”", acl.resource);
    return cast_word(acl.rule);
}

class AccessAnnotator final : public AnnotatorOf<AccessAnnotator,
                                                 kinds::ClientConfigured,
                                                 kinds::ConnectionOpened,
                                                 kinds::LoggedIn,
                                                 kinds::AclChanged,
                                                 kinds::AccessDenied,
                                                 kinds::RecordConsumed,
                                                 kinds::ProduceAcked> {
public:
    bool on(const Facts& facts, Origin at, const kinds::ClientConfigured& k) {
        return clients_.edit(facts, at.node, [&](Client& client) { client = {k.user}; });
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::ConnectionOpened& k) {
        connections_.open(facts, k);
        return false;
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::LoggedIn& k) {
        return clients_.edit(facts, connections_.client_of(k.connection), [&](Client& client) {
            client.mechanism = k.mechanism;
        });
    }

    bool on(const Facts& /*facts*/, Origin /*at*/, const kinds::AclChanged& k) {
        std::erase_if(acls_, [&](const kinds::AclChanged& acl) { return acl.rule == k.rule; });
        if (k.is_added) append_within(acls_, shown_acls_max, k);
        return true;
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::AccessDenied& k) {
        return set_denial(facts, connections_.client_of(k.connection), k.rule);
    }

    bool on(const Facts& facts, Origin at, const kinds::RecordConsumed& /*k*/) {
        return set_denial(facts, at.node, std::nullopt);
    }

    bool on(const Facts& facts, Origin at, const kinds::ProduceAcked& /*k*/) {
        return set_denial(facts, at.node, std::nullopt);
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        const bool has_acls = model.draws(StageDetail::acls);
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            if (client.mechanism.empty()) return;
            if (model.draws(StageDetail::logins)) {
                card.kind = cast_word(client.mechanism);
                card.status = {phrase("logged in as %1", client.user), Tone::accent, Icon::key};
            } else if (has_acls) {
                card.kind = phrase("user %1", client.user);
            }
            if (!has_acls || !client.denied_by) return;
            card.status = {phrase("access denied"), Tone::harm, Icon::cross};
            card.wire = {{}, Tone::harm, Icon::cross};
        });
        if (!has_acls) return;
        Board board{"acls", {phrase("ACLs: who may do what"), Tone::plain, Icon::shield}};
        for (const kinds::AclChanged& acl : acls_)
            board.trays.push_back(acl_tray(facts, acl));
        model.annotations.boards.push_back(std::move(board));
    }

private:
    struct Client {
        std::string user = {};
        std::string mechanism = {};                 // empty before its login
        std::optional<std::string> denied_by = {};  // until it next reads or writes a record
    };

    // A client that is denied asks again and again, which changes nothing on the stage.
    bool set_denial(const Facts& facts, NodeId id, const std::optional<std::string>& rule) {
        bool has_changed = false;
        clients_.edit(facts, id, [&](Client& client) {
            has_changed = std::exchange(client.denied_by, rule) != rule;
        });
        return has_changed;
    }

    Tray acl_tray(const Facts& facts, const kinds::AclChanged& acl) const {
        Tray tray{subject_of_acl(acl)};
        tray.rows.push_back({{action_of_acl(acl)}});
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            if (client.denied_by != acl.rule) return;
            tray.title.tone = Tone::harm;
            tray.rows.push_back({{phrase("stops %1", node.node.name), Tone::harm}});
        });
        if (!acl.is_allowing && tray.rows.size() == 1)
            tray.rows.push_back({{phrase("stops nobody"), Tone::warning}});
        return tray;
    }

    ClientConnections connections_;
    ClientStates<Client> clients_;
    std::vector<kinds::AclChanged> acls_;
};

}  // namespace

std::unique_ptr<Annotator> make_access() {
    return std::make_unique<AccessAnnotator>();
}

}  // namespace glasslog::gui::pace
