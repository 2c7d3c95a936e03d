#pragma once

// Runs scenarios in child processes, so that a failed CHECK there does not end the window.

#include "gui/window/sources/source.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::gui {

// Starts `glasslog sim serve`. Each run goes to its end as fast as the window reads it. An invalid
// scenario, a missing program or a crash is the problem of the last Batch.
class Simulator {
public:
    using FindError = std::optional<InputError> (*)(const std::string& scenario);

    // `program` is the glasslog command, which speaks English. `find_error` parses a scenario that
    // it has refused once more, so that the error can be translated.
    explicit Simulator(std::string program, FindError find_error = nullptr)
        : program_(std::move(program)), find_error_(find_error) {}

    std::unique_ptr<Source> run_file(const std::string& path,
                                     std::optional<std::uint64_t> seed = {}) const;
    std::unique_ptr<Source> run_text(const std::string& scenario) const;

    // So that it is a Simulate.
    std::unique_ptr<Source> operator()(const std::string& text) const { return run_text(text); }

    const std::string& program() const { return program_; }

private:
    std::string program_;
    FindError find_error_;
};

}  // namespace glasslog::gui
