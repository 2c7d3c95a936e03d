#include "gui/app/document/store.hpp"

namespace glasslog::gui {

std::vector<std::string> MemoryStore::names() {
    std::vector<std::string> all;
    for (const auto& [name, text] : texts_)
        all.push_back(name);
    return all;
}

std::string MemoryStore::read(const std::string& name) {
    const auto found = texts_.find(name);
    return found == texts_.end() ? std::string() : found->second;
}

Expected<bool, Phrase> MemoryStore::replace(const StoredDocument& known, const std::string& text) {
    if (read(known.name) != known.text) return false;
    texts_[known.name] = text;
    if (text.empty()) texts_.erase(known.name);
    return true;
}

}  // namespace glasslog::gui
