// The unit of `./run cost` is the time that compiling this file takes. Like the product, it
// consists mostly of templates of the standard library. A change here invalidates the budget.

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

template <int Number>
struct Row {
    std::optional<std::string> name;
    std::variant<int, std::string> value;
};

template <int Number>
std::size_t count_rows() {
    std::map<std::string, std::vector<Row<Number>>> tables;
    tables["first"].resize(Number);
    std::ranges::sort(tables["first"], std::less<>(), &Row<Number>::name);
    const std::function<std::size_t()> count = [tables] { return tables.size(); };
    return count();
}

template <int... Numbers>
std::size_t count_all(std::integer_sequence<int, Numbers...>) {
    return (count_rows<Numbers>() + ...);
}

int main() {
    return count_all(std::make_integer_sequence<int, 16>()) == 16 ? 0 : 1;
}
