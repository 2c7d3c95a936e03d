#pragma once

// Runs scenarios in child processes, so that a failed CHECK there does not end the window.

#include "gui/window/sources/source.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::gui {

// Starts `glasslog sim trace serve`. Each run goes to its end as fast as the window reads it. An
// invalid scenario, a missing program or a crash is the problem of the last Batch.
class Simulator {
public:
    using FindError = std::optional<InputError> (*)(const std::string& scenario);
    using MayRunGuests =
        std::function<bool(const std::string& scenario, const std::string& folder)>;

    // `program` is the glasslog command, which speaks English. `find_error` parses a scenario that
    // it has refused once more, so that the error can be translated. Guests run only if
    // `may_run_guests` is set, and agrees.
    explicit Simulator(std::string program,
                       FindError find_error = nullptr,
                       MayRunGuests may_run_guests = nullptr)
        : program_(std::move(program)),
          find_error_(find_error),
          may_run_guests_(std::move(may_run_guests)) {}

    std::unique_ptr<Source> run_file(const std::string& path,
                                     std::optional<std::uint64_t> seed = {}) const;
    std::unique_ptr<Source> run_text(const std::string& scenario) const;

    // So that it is a Simulate.
    std::unique_ptr<Source> operator()(const std::string& text) const { return run_text(text); }

    const std::string& program() const { return program_; }

private:
    std::string program_;
    FindError find_error_;
    MayRunGuests may_run_guests_;
};

}  // namespace glasslog::gui
