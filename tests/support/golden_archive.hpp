#pragma once

// A log directory of Apache Kafka, unpacked from tests/golden/files to a temporary folder, with the
// output of Kafka's dump tool.

#include "core/base/bytes.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace glasslog::support {

// Removed by the destructor.
class GoldenArchive {
public:
    // name: of a file in golden/files, without .tar.gz.
    explicit GoldenArchive(const std::string& name) {
        std::string folder = (std::filesystem::temp_directory_path() / "glasslog-XXXXXX").string();
        if (mkdtemp(folder.data()) == nullptr) {
            ADD_FAILURE() << "cannot create " << folder;
            return;
        }
        folder_ = folder;
        const std::string archive = golden_path("files/" + name + ".tar.gz");
        const std::string command = "tar xzf " + shell_word(archive) + " -C " + shell_word(folder);
        EXPECT_EQ(std::system(command.c_str()), 0) << command;
        std::ofstream(dump()) << unzipped_golden("files/" + name + ".dump.txt.gz");
    }

    ~GoldenArchive() {
        if (!folder_.empty()) std::filesystem::remove_all(folder_);
    }

    GoldenArchive(const GoldenArchive&) = delete;
    GoldenArchive& operator=(const GoldenArchive&) = delete;

    std::filesystem::path data() const { return folder_ / "data"; }

    // The output of the dump tool.
    std::filesystem::path dump() const { return folder_ / "dump.txt"; }

private:
    std::filesystem::path folder_;
};

}  // namespace glasslog::support
