#include "gui/model/text/sentences.hpp"

#include "core/base/text/parse.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/errors.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/zookeeper/wire/types.hpp"
#include "gui/model/faults.hpp"
#include "gui/model/objects.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/transactions.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

// Fills the sentence of one event.
class SentenceWriter {
public:
    SentenceWriter(const trace::AnyKind& kind, const trace::Snapshot& names, Translator tr)
        : kind_(kind), names_(names), tr_(tr) {}

    // It makes one pass, because a value may contain braces itself.
    std::string fill(std::string_view pattern) const {
        std::string out;
        for (std::size_t open = 0; (open = pattern.find('{')) != pattern.npos;) {
            const std::size_t close = pattern.find('}', open);
            if (close == pattern.npos) break;
            const auto field = trace::field_of(kind_, pattern.substr(open + 1, close - open - 1));
            out += pattern.substr(0, field ? open : close + 1);
            if (field) out += value_text(*field);
            pattern.remove_prefix(close + 1);
        }
        return out += pattern;
    }

private:
    std::string value_text(const trace::Field& field) const {
        const std::int64_t number = parse_number<std::int64_t>(field.value).value_or(-1);
        switch (field.sort) {
            case trace::FieldSort::number:
                return number_text(field.name, number);
            case trace::FieldSort::text:
                return string_text(field.name, field.value);
            case trace::FieldSort::node:
                if (field.name == "leader" && number == no_node.value()) return tr_("none");
                return names_.node_name(NodeId(std::int32_t(number)));
            case trace::FieldSort::word:
                if (const auto* const changed = kind_.as<kinds::TransactionChanged>())
                    return transaction_state_text(changed->state, tr_);
                return tr_(field.value);
            case trace::FieldSort::node_list:
                if (field.value.empty()) return tr_("none");
                return names_of(names_, trace::NodeList::from_text(field.value).items());
            case trace::FieldSort::boolean:
            case trace::FieldSort::offset:
            case trace::FieldSort::offset_list:
            case trace::FieldSort::name_list:
                break;
        }
        return field.value;
    }

    // A plain number or string has no type that says what it stands for, so its name does.
    std::string number_text(std::string_view name, std::int64_t number) const {
        if (name == "error" && number > 0) return error_name(std::int16_t(number));
        if (name == "api_key") return api_name(std::int16_t(number));
        if (name == "from") return names_.node_name(NodeId(std::int32_t(number)));
        if (name == "server") return server_name(names_, std::int32_t(number));
        if (name == "session" || name == "owner" || name == "by")
            return session_name(names_, number);
        if (name == "timeout_ms") return seconds_text(Duration::milliseconds(number), tr_);
        return std::to_string(number);
    }

    std::string string_text(std::string_view name, const std::string& text) const {
        if (name == "data") return data_summary(text);
        if (name == "value") return data_text(text);
        if (name == "summary") return tr_(Phrase::unpack(text));
        if (name == "state") return tr_(text);
        const auto portuguese = name == "en" ? trace::field_of(kind_, "pt") : std::nullopt;
        return portuguese ? tr_(Bilingual{text, portuguese->value}) : text;
    }

    const trace::AnyKind& kind_;
    const trace::Snapshot& names_;
    Translator tr_;
};

std::string translated_pattern(trace::Sentence sentence, Translator tr) {
    const auto count = static_cast<std::uint64_t>(sentence.plural_count);
    const char* const found = find_translation(tr.language(), sentence.pattern, count);
    return found == nullptr ? sentence.pattern : found;
}

// A server of ZooKeeper runs the quorum's code, which reports its log as Kafka's metadata log.
std::string pattern_at_zookeeper(const trace::AnyKind& kind, Translator tr) {
    constexpr std::string_view log = "{topic}-{partition}";
    if (kind.is<kinds::QuorumCommitted>()) return tr("transaction log committed below {to}");
    if (kind.is<kinds::QuorumSnapshot>())
        return tr("snapshot of the tree below {end}, {bytes} bytes");
    const std::string text = translated_pattern(kind.sentence(), tr);
    return text.starts_with(log) ? tr("transaction log:") + text.substr(log.size()) : text;
}

}  // namespace

bool is_of_zookeeper(std::int16_t api_key) {
    return api_key >= zookeeper::api_key_base + int(zookeeper::OpCode::close_session) &&
           api_key <= zookeeper::api_key_base + int(zookeeper::OpCode::who_am_i);
}

std::string api_name(std::int16_t api_key) {
    if (is_of_zookeeper(api_key)) return name(zookeeper::OpCode(api_key - zookeeper::api_key_base));
    if (api_key == -1) return "TCP";  // bytes that are no Kafka message
    return protocol::api_name(static_cast<protocol::ApiKey>(api_key));
}

std::string error_name(std::int16_t error) {
    return std::string(protocol::name(static_cast<protocol::WireError>(error)));
}

std::string time_text(Instant time, Translator tr) {
    const std::int64_t us = time.nanoseconds() / 1000;
    return tr.decimal(fmt::format("{}.{:03} {:03}", us / 1'000'000, us / 1000 % 1000, us % 1000));
}

std::string short_time_text(Instant time, Translator tr) {
    const std::int64_t ms = time.nanoseconds() / 1'000'000;
    if (ms < 120'000) return tr.decimal(fmt::format("{}.{:03} s", ms / 1000, ms % 1000));
    return fmt::format("{} min {:02} s", ms / 60'000, ms / 1000 % 60);
}

std::optional<Instant> parse_time(std::string_view text) {
    constexpr std::pair<std::string_view, double> units[] = {{"ns", 1},
                                                             {"us", 1e3},
                                                             {"ms", 1e6},
                                                             {"s", 1e9},
                                                             {"min", 6e10}};
    // By its digits, because not every standard library has std::from_chars for a double.
    std::string digits(text.substr(0, text.find_first_not_of("0123456789.,")));
    const auto* const unit =
        std::ranges::find(units, text.substr(digits.size()), [](auto one) { return one.first; });
    const std::size_t dot = std::min(digits.find_first_of(".,"), digits.size());
    const auto number = parse_number<std::int64_t>(digits.erase(dot, 1));
    if (!number || unit == std::end(units)) return std::nullopt;
    const double time = double(*number) * unit->second / std::pow(10, double(digits.size() - dot));
    if (time >= 1e18) return std::nullopt;
    return Instant::from_nanoseconds(std::llround(time));
}

bool is_message(const trace::Event& event) {
    const trace::KindType* const type = trace::find_kind(event.kind.value());
    return type != nullptr && type->facts.level == trace::Level::messages;
}

bool is_traffic(const trace::Event& event) {
    const trace::KindType* const type = trace::find_kind(event.kind.value());
    return type != nullptr && (type->facts.level >= trace::Level::messages ||
                               type->facts.interest == trace::Interest::routine);
}

std::string sentence(const trace::Event& event, const trace::Snapshot& names, Translator tr) {
    const std::uint16_t number = event.kind.value();
    const trace::AnyKind kind = trace::decode(event);
    if (kind.empty())
        return trace::kind_name(number) + " " + trace::fields_text(number, event.payload);
    const auto* const fault = kind.as<kinds::FaultInjected>();
    if (fault != nullptr && tr.language() != Language::english) return fault_text(*fault, tr);
    const std::string pattern = is_zookeeper_server(names, event.node)
                                    ? pattern_at_zookeeper(kind, tr)
                                    : translated_pattern(kind.sentence(), tr);
    return SentenceWriter(kind, names, tr).fill(pattern);
}

std::string event_text(const trace::Event& event, const trace::Snapshot& names, Translator tr) {
    const std::string node = event.node == no_node ? "" : names.node_name(event.node) + ": ";
    return node + sentence(event, names, tr);
}

std::string event_line(const trace::Event& event, const trace::Snapshot& names, Translator tr) {
    return short_time_text(event.time, tr) + "  " + event_text(event, names, tr);
}

}  // namespace glasslog::gui
