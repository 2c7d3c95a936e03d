#include "gui/window/browser/scan.hpp"

#include "core/client/consumer/consumer.hpp"
#include "core/schema/registry.hpp"

#include <algorithm>
#include <tuple>

namespace glasslog::gui::browser {
namespace {

// A copy, because the bytes of a record keep its whole Fetch response alive.
std::optional<Bytes> first_bytes(const std::optional<Bytes>& bytes, std::size_t count) {
    if (!bytes) return std::nullopt;
    return Bytes::copy_of(bytes->view().first(std::min(count, bytes->size())));
}

void shorten(std::optional<Bytes>& bytes, std::optional<Decoding>& decoding, std::size_t count) {
    bytes = first_bytes(bytes, count);
    if (!decoding || decoding->json.size() <= count) return;
    decoding->json = decoding->json.substr(0, count) + "…";
    decoding->json.shrink_to_fit();
}

Message shortened(Message message) {
    client::ConsumedRecord& record = message.record;
    message.key_bytes = record.key ? record.key->size() : 0;
    message.value_bytes = record.value ? record.value->size() : 0;
    message.header_count = record.headers.size();
    shorten(record.key, message.key_decoding, 4 * 1024);
    shorten(record.value, message.value_decoding, 64 * 1024);
    std::vector<client::Header> headers;
    for (const client::Header& header : record.headers) {
        if (headers.size() == 32) break;
        headers.push_back({header.key.substr(0, 1024), first_bytes(header.value, 1024)});
    }
    record.headers = std::move(headers);
    return message;
}

bool has_text(const Message& message, const QString& text) {
    const client::ConsumedRecord& record = message.record;
    const auto is_in = [&text](std::string_view bytes) {
        return QString::fromUtf8(bytes.data(), qsizetype(bytes.size()))
            .contains(text, Qt::CaseInsensitive);
    };
    const auto is_in_bytes = [&](const std::optional<Bytes>& bytes) {
        return bytes && is_in(as_text(bytes->view()));
    };
    const auto is_in_json = [&](const std::optional<Decoding>& decoding) {
        return decoding && is_in(decoding->json);
    };
    return text.isEmpty() || is_in_bytes(record.key) || is_in_bytes(record.value) ||
           is_in_json(message.key_decoding) || is_in_json(message.value_decoding) ||
           std::ranges::any_of(record.headers, [&](const client::Header& header) {
               return is_in(header.key) || is_in_bytes(header.value);
           });
}

// Reads in rounds. Each round reads the next window of offsets of every partition that can still
// contribute, and the windows grow. So compacted logs and rare matches need no special case.
class Scan {
public:
    Scan(Link& link, const ScanQuery& query, std::function<void(ScanProgress)> on_progress)
        : link_(link),
          query_(query),
          on_progress_(std::move(on_progress)),
          consumer_(link.cluster().runtime(),
                    link.config(),
                    {.fetch_wait_max = Duration::milliseconds(query.is_live ? 500 : 10),
                     .fetch_bytes_max = 8 * 1024 * 1024,
                     .partition_fetch_bytes_max = 512 * 1024,
                     .batch_bytes_max = 64 * 1024 * 1024,
                     .detects_truncation = true}),
          registry_(
              {.url = query.registry, .is_cancelled = [&link] { return link.is_cancelled(); }}) {}

    ScanResult run();
    ScanResult follow(const std::function<void(const ScanResult&)>& on_news);

private:
    // Messages are ordered by timestamp (0 for a single partition), offset and partition.
    using Rank = std::tuple<WallTime, Offset, PartitionIndex>;

    // One partition. Ranges are half-open. frontier: the last in the direction of the scan of the
    // records that were read.
    struct Lane {
        client::LogEnds unread;
        client::LogEnds window = {};
        std::optional<Rank> frontier = {};
    };

    Result<void> find_ranges();
    Result<void> read_all();
    Result<void> read_round(std::int64_t window_size);
    Result<void> read_news(const std::function<void(const ScanResult&)>& on_news);
    void take(client::ConsumedRecord record);
    Message decoded(client::ConsumedRecord record);
    std::optional<Decoding> decode(const std::optional<Bytes>& bytes);
    bool can_contribute(const Lane& lane) const;
    client::ClientError stall_error() const;

    bool is_backwards() const { return query_.from == From::newest; }

    bool is_before(const Rank& a, const Rank& b) const { return is_backwards() ? b < a : a < b; }

    bool is_at_limit() const {
        return result_.progress.read_count >= scanned_records_max ||
               read_bytes_ >= scanned_bytes_max;
    }

    // The first one that a better message replaces.
    std::map<Rank, Message>::const_iterator worst() const {
        return is_backwards() ? kept_.begin() : std::prev(kept_.end());
    }

    Link& link_;
    const ScanQuery& query_;
    std::function<void(ScanProgress)> on_progress_;
    client::Consumer consumer_;
    schema::Registry registry_;
    std::map<client::TopicPartition, Lane> lanes_;
    std::vector<client::Assignment> tail_;  // the ends of the logs when the scan began
    std::map<Rank, Message> kept_;
    std::size_t match_count_ = 0;
    std::size_t read_bytes_ = 0;
    ScanResult result_;
};

ScanResult Scan::run() {
    const Result<void> done = read_all();
    const bool has_unread = std::ranges::any_of(lanes_, [](const auto& entry) {
        return entry.second.unread.start < entry.second.unread.end;
    });
    if (has_unread || match_count_ > kept_.size()) result_.end = ScanEnd::enough;
    if (is_at_limit()) result_.end = ScanEnd::limit;
    if (!done || link_.is_cancelled()) result_.end = ScanEnd::stopped;
    if (!done && done.error().cause != client::Cause::closed) result_.error = done.error();
    for (auto& [rank, message] : kept_)
        result_.messages.push_back(std::move(message));
    if (is_backwards()) std::ranges::reverse(result_.messages);
    return std::move(result_);
}

// The tail begins where the scan of the newest messages has begun, so none is missed or repeated.
ScanResult Scan::follow(const std::function<void(const ScanResult&)>& on_news) {
    result_ = run();
    if (result_.end == ScanEnd::stopped) return std::move(result_);
    const Result<void> done = read_news(on_news);
    result_.end = ScanEnd::stopped;
    result_.error.reset();
    if (done.error().cause != client::Cause::closed) result_.error = done.error();
    return std::move(result_);
}

// It ends only with an error, or when the link is cancelled.
Result<void> Scan::read_news(const std::function<void(const ScanResult&)>& on_news) {
    constexpr Duration report_interval = Duration::milliseconds(200);
    const runtime::Clock& clock = link_.cluster().runtime().clock;
    std::vector<Message>& messages = result_.messages;
    consumer_.assign(tail_);
    Instant next_report;
    bool has_news = true;
    while (true) {
        const auto outage = consumer_.outage();
        has_news = has_news || outage.has_value() != result_.error.has_value();
        result_.error = outage ? std::optional(stall_error()) : std::nullopt;
        if (has_news && clock.now() >= next_report) {
            on_news(result_);
            next_report = clock.now() + report_interval;
            has_news = false;
        }
        auto records = TRY(link_.wait<std::vector<client::ConsumedRecord>>(
            [&](auto done) { consumer_.poll(500, report_interval, std::move(done)); }));
        std::vector<Message> news;
        for (client::ConsumedRecord& record : records) {
            Message message = decoded(std::move(record));
            if (has_text(message, query_.text)) news.push_back(shortened(std::move(message)));
        }
        has_news = has_news || !news.empty();
        messages.insert(messages.begin(),
                        std::move_iterator(news.rbegin()),
                        std::move_iterator(news.rend()));
        messages.resize(std::min(messages.size(), query_.count_max));
    }
}

Result<void> Scan::read_all() {
    constexpr std::int64_t round_records_max = 200'000;
    TRY(find_ranges());
    auto round_records = std::int64_t(2 * query_.count_max);
    while (!is_at_limit()) {
        const auto count = std::ranges::count_if(lanes_, [this](const auto& entry) {
            return can_contribute(entry.second);
        });
        if (count == 0) break;
        TRY(read_round(round_records / count + 1));
        round_records = std::min(4 * round_records, round_records_max);
    }
    return {};
}

// A partition without a leader is left out, and reported.
Result<void> Scan::find_ranges() {
    const client::PartitionSet partitions =
        TRY(link_.partitions_of(query_.topic, query_.partition));
    client::Survey survey(link_.cluster());
    survey.ask_ends(partitions);
    if (query_.from == From::time) survey.ask_time(partitions, query_.time);
    TRY(link_.finish(survey));
    const client::SurveyResult& found = survey.result();
    result_.error = found.error;
    for (const client::TopicPartition& partition : partitions) {
        std::optional<client::LogEnds> range = found.ends_of(partition);
        tail_.push_back({partition, range ? client::StartAt(range->end) : client::Latest{}});
        if (!range) continue;
        Offset start = query_.from == From::offset ? query_.offset : range->start;
        if (query_.from == From::time) {
            const auto at = found.at_time.find(partition);
            start = at == found.at_time.end() || at->second < Offset(0) ? range->end : at->second;
        }
        range->start = std::clamp(start, range->start, range->end);
        std::int64_t& total = result_.progress.total_count;
        total += std::min(range->end - range->start, INT64_MAX - total);
        lanes_.emplace(partition, Lane{.unread = *range});
    }
    return {};
}

// Assumes that timestamps ascend within a partition.
bool Scan::can_contribute(const Lane& lane) const {
    if (lane.unread.start == lane.unread.end) return false;
    return kept_.size() < query_.count_max || !lane.frontier ||
           is_before(*lane.frontier, worst()->first);
}

Result<void> Scan::read_round(std::int64_t window_size) {
    std::map<client::TopicPartition, Offset> positions;  // in the windows being read
    for (auto& [partition, lane] : lanes_) {
        if (!can_contribute(lane)) continue;
        auto& [start, end] = lane.unread;
        const std::int64_t size = std::min(window_size, end - start);
        lane.window = is_backwards() ? client::LogEnds{end - size, end}
                                     : client::LogEnds{start, start + size};
        (is_backwards() ? end : start) = is_backwards() ? lane.window.start : lane.window.end;
        consumer_.add({partition, lane.window.start});
        positions[partition] = lane.window.start;
    }
    const runtime::Clock& clock = link_.cluster().runtime().clock;
    Instant advanced = clock.now();
    while (!positions.empty() && !is_at_limit()) {
        auto records = TRY(link_.wait<std::vector<client::ConsumedRecord>>([this](auto done) {
            consumer_.poll(500, Duration::milliseconds(50), std::move(done));
        }));
        for (client::ConsumedRecord& record : records)
            take(std::move(record));
        for (auto& [partition, position] : positions) {
            const Offset now = consumer_.position(partition).value_or(position);
            if (now > position) advanced = clock.now();
            position = std::max(position, now);
        }
        std::erase_if(positions, [this](const auto& entry) {
            const bool is_read = entry.second >= lanes_.at(entry.first).window.end;
            if (is_read) consumer_.remove(entry.first);
            return is_read;
        });
        on_progress_(result_.progress);
        if (clock.now() - advanced > link_.cluster().config().request_timeout)
            return Unexpected{stall_error()};
    }
    return {};
}

void Scan::take(client::ConsumedRecord record) {
    Lane& lane = lanes_.at(record.partition);
    if (record.offset < lane.window.start || record.offset >= lane.window.end) return;
    ++result_.progress.read_count;
    read_bytes_ +=
        (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
    const Rank rank(lanes_.size() == 1 ? WallTime() : record.timestamp,
                    record.offset,
                    record.partition.partition);
    if (!lane.frontier || is_before(*lane.frontier, rank)) lane.frontier = rank;
    Message message = decoded(std::move(record));
    if (!has_text(message, query_.text)) return;
    ++match_count_;
    if (kept_.size() == query_.count_max) {
        if (!is_before(rank, worst()->first)) return;
        kept_.erase(worst());
    }
    kept_.emplace(rank, shortened(std::move(message)));
}

Message Scan::decoded(client::ConsumedRecord record) {
    Message message{.record = std::move(record)};
    message.key_decoding = decode(message.record.key);
    message.value_decoding = decode(message.record.value);
    return message;
}

// After an outage of the registry the scan continues without it.
std::optional<Decoding> Scan::decode(const std::optional<Bytes>& bytes) {
    if (!bytes || !schema::may_have_schemas(query_.topic)) return std::nullopt;
    const auto id = schema::schema_id_of(bytes->view());
    if (!id) return std::nullopt;
    if (query_.registry.empty() || result_.registry_error || link_.is_cancelled())
        return Decoding{*id};
    auto found = registry_.decode(bytes->view());
    if (found)
        return Decoding{*id, std::string(schema::type_name(found->type)), std::move(found->json)};
    if (!found.error().is_outage) return Decoding{.id = *id, .error = found.error().what};
    if (!link_.is_cancelled()) result_.registry_error = found.error();
    return Decoding{*id};
}

client::ClientError Scan::stall_error() const {
    if (const auto outage = consumer_.outage())
        return client::refused(protocol::WireError::leader_not_available, *outage);
    return consumer_.last_refusal().value_or(
        client::ClientError{.cause = client::Cause::timed_out,
                            .detail = "Fetch of " + query_.topic});
}

}  // namespace

ScanResult scan(Link& link,
                const ScanQuery& query,
                const std::function<void(ScanProgress)>& on_progress) {
    return Scan(link, query, on_progress).run();
}

ScanResult tail(Link& link,
                const ScanQuery& query,
                const std::function<void(const ScanResult&)>& on_news) {
    return Scan(link, query, [](ScanProgress) {}).follow(on_news);
}

}  // namespace glasslog::gui::browser
