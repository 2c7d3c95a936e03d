#include "core/storage/integrity/seal.hpp"

#include "core/base/encoding/crc32c.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace glasslog::storage {

namespace {

constexpr std::size_t line_crc_size = 9;  // a space and eight hexadecimal digits

std::string with_crc(const std::string& words, std::uint32_t& crc) {
    crc = crc32c(as_bytes(words), crc);
    return fmt::format("{} {:08x}\n", words, crc);
}

std::string claim_line(std::string_view word, const SegmentClaim& claim, std::uint32_t& crc) {
    std::string words = fmt::format("{} {} {} {} {} {} {:d} {:d}",
                                    word,
                                    claim.base,
                                    claim.end,
                                    claim.log_bytes,
                                    claim.largest.timestamp.milliseconds(),
                                    claim.largest.offset,
                                    claim.is_compacted,
                                    claim.has_snapshot);
    for (const FileSum& sum : {claim.offset_index, claim.time_index, claim.txn_index})
        words += fmt::format(" {} {}", sum.size_bytes, sum.crc);
    return with_crc(words, crc);
}

// Takes a line from `rest`, and returns its words if its CRC continues `crc`.
std::optional<std::vector<std::string_view>> take_line(std::string_view& rest, std::uint32_t& crc) {
    const std::size_t end = rest.find('\n');
    if (end == std::string_view::npos || end < line_crc_size) return std::nullopt;
    std::string_view line = rest.substr(0, end - line_crc_size);
    std::uint32_t next = crc;
    if (with_crc(std::string(line), next) != rest.substr(0, end + 1)) return std::nullopt;
    crc = next;
    rest.remove_prefix(end + 1);
    std::vector<std::string_view> words;
    while (!line.empty()) {
        words.push_back(line.substr(0, line.find(' ')));
        line.remove_prefix(std::min(words.back().size() + 1, line.size()));
    }
    return words;
}

FileSum sum_at(const std::vector<std::int64_t>& numbers, std::size_t at) {
    return {static_cast<std::uint64_t>(numbers[at]), static_cast<std::uint32_t>(numbers[at + 1])};
}

SegmentClaim claim_of(const std::vector<std::int64_t>& numbers) {
    return {.base = Offset(numbers[0]),
            .end = Offset(numbers[1]),
            .log_bytes = static_cast<std::uint64_t>(numbers[2]),
            .largest = {WallTime::from_milliseconds(numbers[3]), Offset(numbers[4])},
            .offset_index = sum_at(numbers, 7),
            .time_index = sum_at(numbers, 9),
            .txn_index = sum_at(numbers, 11),
            .is_compacted = numbers[5] != 0,
            .has_snapshot = numbers[6] != 0};
}

// A version that reads this number as a flag allows more gaps than it should, but never fewer.
std::int64_t encode_gaps(const Seal& seal) {
    if (seal.gaps_below == any_segment) return 1;
    return seal.gaps_below == seal.first_base ? 0 : seal.gaps_below.value() + 2;
}

Offset decode_gaps(std::int64_t number, Offset first_base) {
    if (number == 0) return first_base;
    return number < 2 ? any_segment : Offset(number - 2);
}

// Returns false if the line has no meaning.
bool apply_line(const std::vector<std::string_view>& words, Seal& seal) {
    constexpr std::size_t claim_number_count = 13;
    std::vector<std::int64_t> numbers;
    for (std::size_t i = 1; i < words.size(); ++i) {
        const auto number = parse_number<std::int64_t>(words[i]);
        if (!number) return false;
        numbers.push_back(*number);
    }
    if (numbers.empty() || numbers[0] < 0) return false;
    const auto is = [&](std::string_view word, std::size_t count) {
        return words[0] == word && numbers.size() == count;
    };
    seal.closed.reset();
    if (is("start", 3) && numbers[1] >= 0) {
        seal.first_base = Offset(numbers[0]);
        seal.log_start = Offset(numbers[1]);
        seal.gaps_below = decode_gaps(numbers[2], seal.first_base);
    } else if (is("epoch", 2) && numbers[0] <= INT32_MAX && numbers[1] >= 0) {
        seal.epochs.assign(LeaderEpoch(static_cast<std::int32_t>(numbers[0])), Offset(numbers[1]));
    } else if (is("snapshot", 1)) {
        seal.has_first_snapshot = Offset(numbers[0]) == seal.first_base;
    } else if (is("transaction", 2) && numbers[1] >= 0) {
        seal.open_transactions[ProducerId(numbers[0])] = Offset(numbers[1]);
    } else if (is("epoch-file", 2)) {
        seal.epoch_file = sum_at(numbers, 0);
    } else if (is("synced", 1)) {
        seal.synced_end = std::max(seal.synced_end, Offset(numbers[0]));
    } else if (is("segment", claim_number_count) || is("closed", claim_number_count)) {
        const SegmentClaim claim = claim_of(numbers);
        if (claim.end < claim.base) return false;
        (words[0] == "closed" ? seal.closed.emplace() : seal.segments[claim.base]) = claim;
        seal.synced_end = std::max(seal.synced_end, claim.end);
    } else {
        return false;
    }
    return true;
}

}  // namespace

FileSum sum_of(ByteView content) {
    return {content.size(), crc32c(content)};
}

const FileSum& SegmentClaim::sum_for(SegmentFile kind) const {
    if (kind == SegmentFile::offset_index) return offset_index;
    return kind == SegmentFile::time_index ? time_index : txn_index;
}

void Seal::withdraw(Offset base) {
    const auto claim = segments.extract(base);
    if (!claim.empty() && claim.mapped().is_compacted) allow_gaps_in(base);
}

SegmentClaim claim_for(const Segment& segment, const SegmentIndexes& indexes) {
    return {.base = segment.base,
            .end = segment.end,
            .log_bytes = segment.size_bytes,
            .largest = indexes.largest(),
            .offset_index = sum_of(indexes.offsets().encode_from(0).view()),
            .time_index = sum_of(indexes.times().encode_from(0).view()),
            .txn_index = sum_of(log::encode_transaction_index(segment.aborted).view()),
            .is_compacted = segment.is_compacted};
}

std::string epoch_line(const log::EpochStart& epoch, std::uint32_t& crc) {
    return with_crc(fmt::format("epoch {} {}", epoch.epoch, epoch.start), crc);
}

std::string epoch_file_line(const FileSum& sum, std::uint32_t& crc) {
    return with_crc(fmt::format("epoch-file {} {}", sum.size_bytes, sum.crc), crc);
}

std::string segment_line(const SegmentClaim& claim, std::uint32_t& crc) {
    return claim_line("segment", claim, crc);
}

std::string closed_line(const SegmentClaim& claim, std::uint32_t& crc) {
    return claim_line("closed", claim, crc);
}

std::string synced_line(Offset end, std::uint32_t& crc) {
    return with_crc(fmt::format("synced {}", end), crc);
}

std::string encode_seal(const Seal& seal, std::uint32_t& crc) {
    const std::size_t count = 2 + seal.epochs.entries().size() + seal.segments.size() +
                              (seal.closed ? 1 : 0) + (seal.has_first_snapshot ? 1 : 0) +
                              (seal.epoch_file ? 1 : 0) + seal.open_transactions.size();
    crc = 0;
    std::string text = with_crc(fmt::format("seal 1 {} {}", count, seal.topic_id), crc);
    text +=
        with_crc(fmt::format("start {} {} {}", seal.first_base, seal.log_start, encode_gaps(seal)),
                 crc);
    if (seal.has_first_snapshot) text += with_crc(fmt::format("snapshot {}", seal.first_base), crc);
    for (const auto& [producer, start] : seal.open_transactions)
        text += with_crc(fmt::format("transaction {} {}", producer, start), crc);
    if (seal.epoch_file) text += epoch_file_line(*seal.epoch_file, crc);
    for (const log::EpochStart& epoch : seal.epochs.entries())
        text += epoch_line(epoch, crc);
    for (const auto& [base, claim] : seal.segments)
        text += segment_line(claim, crc);
    text += synced_line(seal.synced_end, crc);
    if (seal.closed) text += closed_line(*seal.closed, crc);
    return text;
}

Expected<DecodedSeal, DecodeError> decode_seal(ByteView text) {
    DecodedSeal decoded;
    std::string_view rest = as_text(text);
    const auto first = take_line(rest, decoded.crc);
    const bool is_seal = first && first->size() == 4 && (*first)[0] == "seal" && (*first)[1] == "1";
    const auto head_count = is_seal ? parse_number<std::int64_t>((*first)[2]) : std::nullopt;
    const auto topic_id = is_seal ? Uuid::parse((*first)[3]) : std::nullopt;
    if (!head_count || !topic_id) return Unexpected{DecodeError{"the first line is invalid", 0}};
    decoded.seal.topic_id = *topic_id;
    while (!rest.empty() && !decoded.has_broken_end) {
        const auto words = take_line(rest, decoded.crc);
        decoded.has_broken_end = !words || !apply_line(*words, decoded.seal);
        if (!decoded.has_broken_end) ++decoded.line_count;
    }
    if (static_cast<std::int64_t>(decoded.line_count) < *head_count) {
        return Unexpected{
            DecodeError{"a line is missing or has a wrong checksum", text.size() - rest.size()}};
    }
    return decoded;
}

}  // namespace glasslog::storage
