// The fields that clients write and need, the verdicts of a registry, and who fails on a change.

#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/subjects.hpp"

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t shown_schemas_max = 4;

class SchemasAnnotator final : public AnnotatorOf<SchemasAnnotator,
                                                  kinds::ClientConfigured,
                                                  kinds::ClientHalted,
                                                  kinds::SchemaJudged> {
public:
    bool on(const Facts& facts, Origin at, const kinds::ClientConfigured& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.fields = k.fields.text();
            client.halt = {};
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::ClientHalted& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.halt = k;
            ++client.halt_count;
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::SchemaJudged& k) {
        const Caption verdict = k.id == 0
                                    ? Caption{phrase("refused"), Tone::harm, Icon::cross}
                                    : Caption{phrase("schema #%1", k.id), Tone::good, Icon::check};
        return clients_.edit(facts, at.node, [&](Client& client) {
            append_within(client.verdicts,
                          shown_schemas_max,
                          {{cast_word(k.fields.text())}, verdict});
        });
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::schemas)) return;
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            if (node.role == trace::NodeRole::registry) {
                card.kind = phrase("schema registry");
                card.writes.push_back(node.topic);
                card.status = {phrase("keeps the schemas"), Tone::muted};
                card.trays.push_back({.title = {}, .rows = client.verdicts});
            }
            if (client.fields.empty()) return;
            const Phrase use = node.is_producer() ? phrase("writes the field “%1”", client.fields)
                                                  : phrase("needs the field “%1”", client.fields);
            card.trays.insert(card.trays.begin(), Tray{{use, Tone::accent}});
            if (client.halt.cause == trace::HaltCause::schema_refused)
                card.trays.push_back({{phrase("schema refused, nothing sent"), Tone::harm}});
            if (client.halt.cause != trace::HaltCause::record_unreadable) return;
            card.trays.push_back({{plural("failed at offset %2",
                                          "failed %1 times at offset %2",
                                          client.halt_count,
                                          client.halt.offset),
                                   Tone::harm}});
            mark_unreadable(facts, client, model.annotations);
        });
    }

private:
    struct Client {
        std::string fields;
        kinds::ClientHalted halt;  // without a cause while it runs
        std::int64_t halt_count = 0;
        std::vector<TrayRow> verdicts;  // only a registry has these
    };

    static void mark_unreadable(const Facts& facts,
                                const Client& client,
                                Annotations& annotations) {
        const PartitionFacts* const partition = facts.partition(partition_in(client.halt));
        const Offset offset = client.halt.offset;
        if (partition == nullptr || !is_sound(offset)) return;
        LogAnnotation& log = annotations.logs[{partition->leader, partition_in(client.halt)}];
        log.tiles[offset].mark = {.badge = {{}, Tone::harm, Icon::warning}, .frame = Tone::harm};
        log.spans.push_back({offset, offset + 1, {phrase("no “%1”", client.fields), Tone::harm}});
    }

    ClientStates<Client> clients_;
};

}  // namespace

std::unique_ptr<Annotator> make_schemas() {
    return std::make_unique<SchemasAnnotator>();
}

}  // namespace glasslog::gui::pace
