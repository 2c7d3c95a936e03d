#pragma once

// Finds the word that a user has probably meant, for "did you mean" in error messages.

#include <string>
#include <vector>

namespace glasslog {

// Returns the candidate with the smallest edit distance, or "" if no candidate is similar.
std::string nearest_word(const std::string& word, const std::vector<std::string>& candidates);

}  // namespace glasslog
