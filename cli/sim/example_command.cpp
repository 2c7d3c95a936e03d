// glasslog sim example: writes an example that the program carries into a new folder.

#include "cli/common/commands.hpp"
#include "cli/common/embedded_scenarios.hpp"
#include "cli/common/messages.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <memory>

namespace glasslog::cli {
namespace {

struct ExampleFlags {
    std::string name;
    std::string folder;
};

Expected<void, IoError> write_example_files(const ExampleFlags& flags) {
    const std::string prefix = fmt::format("examples/{}/", flags.name);
    for (const EmbeddedFile& file : embedded_files()) {
        if (!file.path.starts_with(prefix)) continue;
        const auto path = std::filesystem::path(flags.folder) / file.path.substr(prefix.size());
        TRY(os::make_directories(path.parent_path()));
        TRY(os::write_file(path, as_bytes(file.text)));
        fmt::print("{}\n", path.string());
    }
    return {};
}

ExitCode write_example(const ExampleFlags& flags) {
    if (flags.folder.empty() || os::path_exists(os::absolute_path(flags.folder))) {
        return complain(
            "sim example",
            fmt::format("name a folder that does not exist yet, not '{}'", flags.folder));
    }
    const auto written = write_example_files(flags);
    return written ? ExitCode::done : complain("sim example", written.error().text());
}

}  // namespace

void add_example_command(CLI::App& sim, Action& action) {
    auto flags = std::make_shared<ExampleFlags>();
    CLI::App* command = sim.add_subcommand("example", "Write an example into a new folder");
    command
        ->add_option("name",
                     flags->name,
                     "simulator has scenarios, and guests has a shop in Python with its mistakes")
        ->check(CLI::IsMember({"simulator", "guests"}))
        ->required();
    command->add_option("folder", flags->folder, "It must not exist yet")->required();
    command->footer("Example: glasslog sim example guests /tmp/shop");
    command->callback([flags, &action] { action = [flags] { return write_example(*flags); }; });
}

}  // namespace glasslog::cli
