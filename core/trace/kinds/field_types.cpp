#include "core/trace/kinds/field_types.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::trace {
namespace {

std::string item_text(const std::string& name) {
    return name;
}

std::string item_text(NodeId node) {
    return std::to_string(node.value());
}

std::string item_text(OffsetSpan span) {
    return span.last > span.first ? fmt::format("{}-{}", span.first, span.last)
                                  : fmt::format("{}", span.first);
}

void read_item(std::string_view text, std::vector<std::string>& names) {
    names.emplace_back(text);
}

void read_item(std::string_view text, std::vector<NodeId>& nodes) {
    if (const auto id = parse_number<std::int32_t>(text)) nodes.emplace_back(*id);
}

void read_item(std::string_view text, std::vector<OffsetSpan>& spans) {
    const std::size_t dash = text.find('-');
    const auto first = parse_number<std::int64_t>(text.substr(0, dash));
    const auto last = dash == text.npos ? first : parse_number<std::int64_t>(text.substr(dash + 1));
    if (first && last) spans.push_back({Offset(*first), Offset(*last)});
}

}  // namespace

template <typename Item>
CommaList<Item>::CommaList(const std::vector<Item>& items) {
    for (const Item& item : items)
        add(item);
}

template <typename Item>
void CommaList<Item>::add(const Item& item) {
    if (!text_.empty()) text_ += ',';
    text_ += item_text(item);
}

template <typename Item>
std::vector<Item> CommaList<Item>::items() const {
    std::vector<Item> all;
    for (std::string_view rest = text_; !rest.empty();) {
        const std::string_view item = rest.substr(0, rest.find(','));
        read_item(item, all);
        rest.remove_prefix(std::min(rest.size(), item.size() + 1));
    }
    return all;
}

template class CommaList<NodeId>;
template class CommaList<OffsetSpan>;
template class CommaList<std::string>;

}  // namespace glasslog::trace
