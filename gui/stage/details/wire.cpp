// The wires of clients: whether they have TLS, what an eavesdropper reads there, and what a meddler
// changes. With `certificates`, each broker also says whether its certificate is valid.

#include "core/trace/kinds/security.hpp"
#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <set>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t tapped_records_max = 3;

TrayRow overheard_row(trace::MessagePart part, const std::string& text) {
    using enum trace::MessagePart;
    if (part == name) return {{phrase("user"), Tone::muted}, {cast_word(text)}};
    if (part == password) return {{phrase("password"), Tone::harm}, {cast_word(text), Tone::harm}};
    if (part == proof)
        return {{phrase("only a proof"), Tone::good}, {cast_word(text), Tone::muted}};
    return {{phrase("only noise"), Tone::good, Icon::lock}, {cast_word(text), Tone::muted}};
}

class WireAnnotator final : public AnnotatorOf<WireAnnotator,
                                               kinds::ClientConfigured,
                                               kinds::ConnectionOpened,
                                               kinds::FaultInjected,
                                               kinds::Overheard,
                                               kinds::Meddled,
                                               kinds::RecordStored,
                                               kinds::TlsFailed,
                                               kinds::ProduceAcked,
                                               kinds::RecordConsumed> {
public:
    bool on(const Facts& facts, Origin at, const kinds::ClientConfigured& k) {
        return clients_.edit(facts, at.node, [&](Client& client) { client.has_tls = k.has_tls; });
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::ConnectionOpened& k) {
        connections_.open(facts, k);
        return false;
    }

    bool on(const Facts& /*facts*/, Origin /*at*/, const kinds::FaultInjected& k) {
        using enum trace::FaultSort;
        if (!k.sort.is_one_of(eavesdropper, meddler, certificate_expired, certificate_renewed))
            return false;
        for (const std::string& target : k.targets.items()) {
            const std::pair fault{*k.sort.value(), target};
            if (k.sort == certificate_renewed) faults_.erase({certificate_expired, target});
            if (k.is_end()) {
                faults_.erase(fault);
            } else if (faults_.size() < nodes_max) {
                faults_.insert(fault);
            }
        }
        return true;
    }

    // One sample of the ciphertext is enough. Otherwise an idle client would never stand still.
    bool on(const Facts& facts, Origin /*at*/, const kinds::Overheard& k) {
        const std::optional<trace::MessagePart> part = k.what.value();
        bool is_news = false;
        clients_.edit(facts, connections_.client_of(k.connection), [&](Client& client) {
            is_news = part &&
                      (part != trace::MessagePart::ciphertext || !client.overheard.contains(*part));
            if (part == trace::MessagePart::record) {
                append_within(client.leaked,
                              tapped_records_max,
                              {{"", k.text, true}, {.frame = Tone::harm}});
            } else if (is_news) {
                client.overheard[*part] = k.text;
            }
        });
        return is_news;
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::Meddled& k) {
        return clients_.edit(facts, connections_.client_of(k.connection), [&](Client& client) {
            client.change = k;
            if (k.what == trace::MessagePart::record)
                append_within(client.forged, tiles_max, k.after);
        });
    }

    // Attackers report only values. This event adds the key and the offset.
    bool on(const Facts& facts, Origin at, const kinds::RecordStored& k) {
        const NodeFacts* const sender = facts.node_named(k.producer);
        std::set<Offset>* const offsets = replica_state(forged_, facts, at, k);
        if (sender == nullptr || offsets == nullptr || !is_sound(k.offset)) return false;
        forget_from(*offsets, k.offset);
        return clients_.edit(facts, sender->node.id, [&](Client& client) {
            for (Chip& chip : client.leaked) {
                if (chip.content.key.empty() && chip.content.value == k.value)
                    chip.content.key = k.key;
            }
            if (client.forged.empty() || !k.value.starts_with(client.forged.front())) return;
            client.forged.erase(client.forged.begin());
            offsets->insert(k.offset);
            keep_newest_tiles(*offsets);
        });
    }

    bool on(const Facts& facts, Origin /*at*/, const kinds::TlsFailed& k) {
        return set_failure(facts,
                           connections_.client_of(k.connection),
                           k.expired.empty() ? phrase("tampered with: connection closed")
                                             : phrase("refuses the certificate"));
    }

    bool on(const Facts& facts, Origin at, const kinds::ProduceAcked& /*k*/) {
        return set_failure(facts, at.node, {});
    }

    bool on(const Facts& facts, Origin at, const kinds::RecordConsumed& /*k*/) {
        return set_failure(facts, at.node, {});
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::wire)) return;
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            card.wire = client.has_tls ? Caption{cast_word("TLS"), Tone::good, Icon::lock}
                                       : Caption{phrase("no TLS"), Tone::warning};
            if (client.has_ever_failed)
                card.status = {phrase("connected again"), Tone::good, Icon::check};
            if (client.failure.pattern.empty()) return;
            card.wire = {cast_word("TLS"), Tone::harm, Icon::cross};
            card.status = {client.failure, Tone::harm};
        });
        add_attacker(facts, trace::FaultSort::eavesdropper, model);
        add_attacker(facts, trace::FaultSort::meddler, model);
        for (const ShownLog& shown : shown_logs(facts, model))
            mark_forged(shown);
        if (!model.draws(StageDetail::certificates)) return;
        for (const StageBroker& broker : model.brokers)
            model.annotations.nodes[broker.node.id].status = certificate_of(broker.node.name);
    }

private:
    struct Client {
        bool has_tls = false;
        bool has_ever_failed = false;
        Phrase failure;  // until it next reads or writes a record
        std::map<trace::MessagePart, std::string> overheard;
        std::vector<Chip> leaked;
        kinds::Meddled change;            // the last one
        std::vector<std::string> forged;  // values on their way to a broker
    };

    bool set_failure(const Facts& facts, NodeId id, const Phrase& failure) {
        bool has_changed = false;
        clients_.edit(facts, id, [&](Client& client) {
            has_changed = std::exchange(client.failure, failure) != failure;
            if (has_changed) client.has_ever_failed = true;
        });
        return has_changed;
    }

    static Tray overheard_tray(const std::string& name, const Client& client) {
        Tray tray{{phrase("reads from %1", name)}, client.leaked};
        for (const auto& [part, text] : client.overheard)
            tray.rows.push_back(overheard_row(part, text));
        return tray;
    }

    static Tray meddled_tray(const std::string& name, const Client& client) {
        Tray tray{{phrase("on the wire of %1", name)}};
        const kinds::Meddled& change = client.change;
        if (change.what == trace::MessagePart::record)
            tray.rows.push_back(
                {{phrase("turned %1 into %2", change.before, change.after), Tone::harm}});
        if (change.what == trace::MessagePart::ciphertext)
            tray.rows.push_back({{phrase("changed one bit of the noise"), Tone::warning}});
        return tray;
    }

    void add_attacker(const Facts& facts, trace::FaultSort sort, StageModel& model) const {
        const bool is_meddler = sort == trace::FaultSort::meddler;
        Board board{trace::spelling(sort),
                    is_meddler ? Caption{phrase("Meddler"), Tone::harm, Icon::mask}
                               : Caption{phrase("Eavesdropper"), Tone::warning, Icon::ear}};
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            const std::string& name = node.node.name;
            if (!faults_.contains({sort, name})) return;
            board.ties.push_back({node.node.id, Board::Tie::Kind::tap});
            board.trays.push_back(is_meddler ? meddled_tray(name, client)
                                             : overheard_tray(name, client));
        });
        if (!board.ties.empty()) model.annotations.boards.push_back(std::move(board));
    }

    void mark_forged(const ShownLog& shown) const {
        const auto offsets = forged_.find(shown.name());
        if (offsets == forged_.end()) return;
        for (const Offset offset : offsets->second) {
            if (offset < shown.log.start || offset >= shown.log.end) continue;
            shown.annotation.tiles[offset].mark = {.badge = {{}, Tone::harm, Icon::mask},
                                                   .frame = Tone::harm};
            shown.add_span(offset, offset + 1, {phrase("forged"), Tone::harm});
        }
    }

    Caption certificate_of(const std::string& broker) const {
        if (faults_.contains({trace::FaultSort::certificate_expired, broker}))
            return {phrase("expired certificate"), Tone::harm, Icon::warning};
        if (faults_.contains({trace::FaultSort::certificate_renewed, broker}))
            return {phrase("new certificate"), Tone::accent, Icon::shield};
        return {phrase("valid certificate"), Tone::good, Icon::shield};
    }

    ClientConnections connections_;
    ClientStates<Client> clients_;
    std::set<std::pair<trace::FaultSort, std::string>> faults_;  // with the name of a target
    std::map<ReplicaName, std::set<Offset>> forged_;
};

}  // namespace

std::unique_ptr<Annotator> make_wire() {
    return std::make_unique<WireAnnotator>();
}

}  // namespace glasslog::gui::pace
