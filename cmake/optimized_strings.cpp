// A part of core_base in the build of the tests. Optimized code inlines these functions, so the
// linker would otherwise give the unoptimized libraries and tests one of their own slow copies.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
template class std::vector<std::uint8_t>;
