#pragma once

// Where the documents of the workshop are kept: in a folder, or in a browser. Other windows or tabs
// use the same store at the same time.

#include "core/base/expected.hpp"
#include "core/base/text/phrase.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::gui {

struct StoredDocument {
    std::string name;  // that of its file, without ".scenario"
    std::string text;
};

// An empty text stands for a document that does not exist.
class DocumentStore {
public:
    virtual ~DocumentStore() = default;

    virtual std::vector<std::string> names() = 0;
    virtual std::string read(const std::string& name) = 0;

    // Returns false, and changes nothing, if the document no longer has the known text, or if
    // another window is working on it.
    virtual Expected<bool, Phrase> replace(const StoredDocument& known,
                                           const std::string& text) = 0;

    // Returns the file of a document, or an empty text if the user cannot reach it as a file.
    virtual std::string path_of(const std::string& /*name*/) const { return {}; }

    // A tab of a browser keeps its own document across a reload, whatever other tabs do.
    virtual void remember(const StoredDocument& /*document*/) {}

    virtual StoredDocument recall() { return {}; }
};

// For pictures and scripts, which must neither see nor change the user's documents.
class MemoryStore : public DocumentStore {
public:
    std::vector<std::string> names() override;
    std::string read(const std::string& name) override;
    Expected<bool, Phrase> replace(const StoredDocument& known, const std::string& text) override;

private:
    std::map<std::string, std::string> texts_;
};

}  // namespace glasslog::gui
