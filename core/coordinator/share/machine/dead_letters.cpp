#include "core/coordinator/share/machine/dead_letters.hpp"

#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/batch/batch_builder.hpp"

namespace glasslog::coordinator::share {
namespace {

// Limits one decompressed batch. When all opened batches together have more, the remaining letters
// wait for the next round.
constexpr std::size_t original_bytes_max = 16 << 20;

// Finds records in a read, at ascending offsets.
class Originals {
public:
    explicit Originals(const LogRead& read) : read_(read) {}

    // True if this offset needs another read.
    bool ends_before(Offset offset) const {
        if (read_.batches.empty()) return false;
        const bool is_open = next_ > 0 && offset <= read_.batches[next_ - 1].range.last;
        return !is_open &&
               (offset > read_.batches.back().range.last || opened_bytes_ >= original_bytes_max);
    }

    // Returns nullptr if the record does not exist. The result is valid until the next call.
    const protocol::RecordView* find(Offset offset) {
        const std::size_t before = next_;
        while (next_ < read_.batches.size() && read_.batches[next_].range.first <= offset)
            ++next_;
        if (next_ != before) open(next_ - 1);
        if (!records_) return nullptr;
        const std::int64_t delta = offset - read_.batches[next_ - 1].range.first;
        while (has_record_ && records_->record().offset_delta < delta)
            has_record_ = records_->next();
        return has_record_ && records_->record().offset_delta == delta ? &records_->record()
                                                                       : nullptr;
    }

private:
    void open(std::size_t index) {
        records_.reset();
        const auto batch = protocol::BatchView::read(read_.contents[index].view());
        if (!batch || read_.batches[index].is_hidden || !batch->is_crc_right()) return;
        auto section = protocol::RecordSection::open(*batch, original_bytes_max);
        opened_bytes_ += section ? section->bytes().size() : original_bytes_max;
        if (!section) return;
        records_.emplace(section_.emplace(*std::move(section)).records());
        has_record_ = records_->next();
    }

    const LogRead& read_;
    std::size_t next_ = 0;  // the batch before it is open
    std::size_t opened_bytes_ = 0;
    std::optional<protocol::RecordSection> section_;
    std::optional<protocol::RecordIterator> records_;
    bool has_record_ = false;
};

// Returns false if the letter needs another batch.
bool append_letter(protocol::BatchBuilder& batch,
                   const LetterHead& head,
                   const DeadLetters& one,
                   const protocol::RecordView* original) {
    const std::string index = fmt::to_string(head.index.value());
    const std::string offset = fmt::to_string(one.range.first.value());
    const std::string count = fmt::to_string(one.delivery_count);
    // Programs compare these texts, so they are Kafka's.
    const std::string_view cause = one.is_rejected
                                       ? "Offset rejected by client."
                                       : "Offset delivery count exceeded the threshold.";
    const std::array<protocol::HeaderView, 6> headers{
        {{"__dlq.errors.topic", as_bytes(head.topic)},
         {"__dlq.errors.partition", as_bytes(index)},
         {"__dlq.errors.offset", as_bytes(offset)},
         {"__dlq.errors.group", as_bytes(head.group)},
         {"__dlq.errors.delivery.count", as_bytes(count)},
         {"__dlq.errors.message", as_bytes(cause)}}};
    const protocol::NewRecord bare{.timestamp = head.now.milliseconds(), .headers = headers};
    protocol::NewRecord whole = bare;
    if (original != nullptr) {
        whole.key = original->key;
        whole.value = original->value;
    }
    const bool fits =
        batch.size() + protocol::BatchBuilder::size_bound(whole) <= head.batch_bytes_max;
    if (!fits && batch.record_count() > 0) return false;
    batch.append(fits ? whole : bare);
    return true;
}

std::optional<std::string> creation_complaint(const metadata::ConfigLayers& layers,
                                              std::string_view topic) {
    if (!metadata::broker_value(layers, settings::errors_deadletterqueue_auto_create_topics_enable))
        return "it does not exist; create it with errors.deadletterqueue.group.enable=true";
    std::optional<std::string> complaint;
    layers.image.topics.for_each([&](const std::string& name, const metadata::TopicPtr&) {
        if (metadata::names_collide(name, topic))
            complaint = fmt::format("its name collides with that of topic {}", name);
    });
    return complaint;
}

}  // namespace

std::string dead_letter_topic(const metadata::Image& image, const std::string& group) {
    const std::string topic =
        GroupSettings(image, group).get(settings::errors_deadletterqueue_topic_name);
    const bool is_on =
        !topic.empty() && metadata::finalized_level(image, metadata::share_version) >= 2;
    return is_on ? topic : "";
}

std::optional<std::string> dead_letter_topic_complaint(const metadata::ConfigLayers& layers,
                                                       std::string_view topic) {
    if (auto complaint = metadata::topic_name_complaint(topic)) return complaint;
    if (topic.starts_with("__")) return "its name must not start with __";
    const std::string prefix =
        metadata::broker_value(layers, settings::errors_deadletterqueue_topic_name_prefix);
    if (!topic.starts_with(prefix))
        return fmt::format("its name must start with {} (errors.deadletterqueue.topic.name.prefix)",
                           prefix);
    if (layers.image.find_topic(topic) == nullptr) return creation_complaint(layers, topic);
    if (metadata::topic_value(layers, topic, settings::errors_deadletterqueue_group_enable))
        return std::nullopt;
    return "it needs errors.deadletterqueue.group.enable=true";
}

LetterBatch letter_batch(const LetterHead& head,
                         std::span<const DeadLetters> due,
                         const LogRead& originals) {
    protocol::BatchBuilder batch({});
    Originals finder(originals);
    std::vector<OffsetRange> covered;
    for (const auto& [range, count, is_rejected] : due) {
        Offset next = range.first;
        while (next <= range.last && batch.record_count() < head.letter_count_max &&
               (batch.record_count() == 0 || !finder.ends_before(next)) &&
               append_letter(batch, head, {{next, next}, count, is_rejected}, finder.find(next)))
            next = next + 1;
        if (next > range.first) covered.push_back({range.first, next - 1});
        if (next <= range.last) break;
    }
    const std::int64_t count = batch.record_count();
    return {batch.build(), std::move(covered), count};
}

}  // namespace glasslog::coordinator::share
