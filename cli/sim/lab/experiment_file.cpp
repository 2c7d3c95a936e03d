#include "cli/sim/lab/experiment_file.hpp"

#include "cli/common/messages.hpp"
#include "cli/sim/lab/carried_files.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "sim/lab/laboratory.hpp"

#include <dlfcn.h>
#include <utility>

namespace glasslog::cli {
namespace {

std::string shared_object_of(const ExperimentFile& file) {
    return file.directory + "/experiment.so";
}

std::string export_list_of(const ExperimentFile& file) {
    return file.directory + "/exports.map";
}

// Without optimization, an endless loop stays one. A missing `return`, an unknown function and an
// index beyond a container become errors with a message.
os::Command compiler_command(std::string_view compiler, const ExperimentFile& file) {
    const std::vector<std::string_view> words = split_list(compiler, ' ');
    os::Command command{std::string(words.front()), {words.begin() + 1, words.end()}};
    std::vector<std::string>& arguments = command.arguments;
    for (const std::string_view flag : split_list("-std=c++20 -O0 -Wall -Werror=return-type "
                                                  "-Wfatal-errors -D_GLIBCXX_ASSERTIONS -fPIC "
                                                  "-shared -Wl,-z,defs -x c++",
                                                  ' '))
        arguments.emplace_back(flag);
    arguments.insert(arguments.end(),
                     {file.source, "-I", file.directory, "-o", shared_object_of(file)});
    for (const std::string& library : file.libraries)
        arguments.push_back("-l" + library);
    if (file.libraries.empty()) return command;
    // A static library such as Debian's RapidCheck is compiled for programs. It fits into a shared
    // object only if all that it refers to is local, including the standard library.
    arguments.insert(arguments.end(),
                     {"-static-libstdc++", "-Wl,--version-script=" + export_list_of(file)});
    return command;
}

// Fails with IoCode::not_found if there is no compiler.
Expected<os::ExitStatus, IoError> run_compiler(const ExperimentFile& file) {
    TRY(os::make_directories(file.directory + "/sim/lab"));
    TRY(os::write_file(file.directory + "/sim/lab/experiment.hpp", as_bytes(lab_header)));
    TRY(os::write_file(export_list_of(file), as_bytes("{ global: my_experiment; local: *; };\n")));
    std::vector<std::string> compilers{std::string(trim(os::environment("CXX")))};
    if (compilers.front().empty()) compilers = {"c++", "g++", "clang++", "clang++-19"};
    for (const std::string& compiler : compilers) {
        auto started = os::spawn(compiler_command(compiler, file));
        if (started) return started->child.wait();
        if (started.error().code != IoCode::not_found) return Unexpected{started.error()};
    }
    return Unexpected{IoError{.code = IoCode::not_found, .subject = compilers.front()}};
}

}  // namespace

Expected<void, InputError> compile_experiment(const ExperimentFile& file) {
    TRY(check_is_no_trace(file.source, "a C++ file"));
    if (const auto source = os::read_file(file.source); !source) {
        InputError error = unreadable(source.error(), "a C++ file");
        if (source.error().code == IoCode::not_found)
            error.hint = fmt::format("'glasslog sim lab {} --new' writes one", file.source);
        return Unexpected{std::move(error)};
    }
    const auto status = run_compiler(file);
    if (!status && status.error().code == IoCode::not_found) {
        return Unexpected{
            InputError{.where = status.error().subject,
                       .what = "there is no such compiler",
                       .hint = "install g++ or clang++, or name a C++20 compiler in CXX"}};
    }
    if (!status) return Unexpected{InputError{file.source, status.error().text(), {}, {}}};
    if (status->is_success()) return {};
    return Unexpected{InputError{
        .where = file.source,
        .what = "the file does not compile; the compiler's message is above",
        .hint =
            "'glasslog sim lab --header' prints all that it can use, and --link adds a library"}};
}

// The library is never closed, because the experiment points into it.
Expected<sim::lab::Experiment, InputError> load_experiment(const ExperimentFile& file) {
    void* const library = ::dlopen(shared_object_of(file).c_str(), RTLD_NOW | RTLD_LOCAL);
    if (library == nullptr) {
        return Unexpected{InputError{.where = file.source,
                                     .what = fmt::format("cannot load it: {}", ::dlerror()),
                                     .hint = "TMPDIR must be a directory that allows programs"}};
    }
    const void* const symbol = ::dlsym(library, "my_experiment");
    if (symbol == nullptr) {
        return Unexpected{InputError{
            .where = file.source,
            .what = "the file does not define my_experiment",
            .hint = "include \"sim/lab/experiment.hpp\", and end the file with a line such as "
                    "'const Experiment my_experiment{.choose_leader = my_rule};'"}};
    }
    const auto& experiment = *static_cast<const sim::lab::Experiment*>(symbol);
    std::string flaw = sim::lab::flaw_of(experiment);
    if (!flaw.empty()) return Unexpected{InputError{file.source, std::move(flaw), {}, {}}};
    return experiment;
}

}  // namespace glasslog::cli
