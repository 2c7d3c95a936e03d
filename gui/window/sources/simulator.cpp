#include "gui/window/sources/simulator.hpp"

#include "core/os/process.hpp"

#include <QDir>
#include <QFileInfo>
#include <QTemporaryDir>

namespace glasslog::gui {
namespace {

constexpr std::size_t output_piece_bytes = 256 * 1024;
constexpr std::size_t error_bytes_max = 2'000;
constexpr std::size_t reread_bytes_max = 1 << 20;
constexpr int kill_signal = 9;

// True if `glasslog sim` has ended because its run has reached a verdict.
bool is_verdict(const os::ExitStatus& status) {
    return status.signal == 0 &&
           (status.code == 0 || status.code == 1 || status.code == 4 || status.code == 5);
}

class ChildSource final : public ThreadedSource {
public:
    ChildSource(Simulator::FindError find_error, Simulator::MayRunGuests may_run_guests)
        : find_error_(find_error), may_run_guests_(std::move(may_run_guests)) {}

    ~ChildSource() override {
        finish();
        if (!child_) return;
        ignore(child_->child.signal(kill_signal), "it may have ended");
        ignore(child_->child.wait(), "only releases its pid");
    }

    bool may_be_endless() const override { return false; }

    Batch take() override {
        Batch batch = ThreadedSource::take();
        if (!batch.problem.empty()) batch.gist = gist_of(batch.problem);
        return batch;
    }

    // A path in the directory of this source.
    std::string path_of(const char* name) const { return directory_.filePath(name).toStdString(); }

    void start(const std::string& program,
               const std::string& path,
               std::optional<std::uint64_t> seed = {}) {
        path_ = path;
        std::vector<std::string> arguments{"sim", "trace", "serve", path};
        if (seed) arguments.push_back("--seed=" + std::to_string(*seed));
        if (has_allowed_guests()) arguments.emplace_back("--allow-guests");
        auto child = os::spawn({.program = program,
                                .arguments = std::move(arguments),
                                .output_file = path_of("errors"),
                                .has_pipes = true});
        if (child) {
            child_ = std::move(*child);
            ignore(os::write_all(child_->input.get(), as_bytes("end\n")), "read() reports its end");
        } else {
            problem_ = child.error().text();
        }
        begin();
    }

protected:
    Piece read() override {
        if (!child_) return {.is_end = true, .problem = problem_};
        const int output = child_->output.get();
        if (!os::wait_readable({output}, Duration::milliseconds(20))) return {};
        auto bytes = os::read_some(output, output_piece_bytes);
        if (bytes && !bytes->empty()) return {.bytes = *bytes};
        const auto status = child_->child.wait();
        if (status && is_verdict(*status)) return {.is_end = true};
        const auto errors = os::read_tail(path_of("errors"), error_bytes_max);
        std::string problem(errors ? as_text(errors->view()) : "");
        const bool is_invalid = status && status->code == 2;
        if (!is_invalid)
            problem = "the simulator " + (status ? status->text() : "has ended") + "\n" + problem;
        problem.erase(problem.find_last_not_of('\n') + 1);
        return {.is_end = true, .problem = std::move(problem)};
    }

private:
    bool has_allowed_guests() const {
        if (!may_run_guests_) return false;
        const auto scenario = os::read_file(path_, reread_bytes_max);
        const QString folder =
            QFileInfo(QString::fromStdString(path_)).absoluteDir().canonicalPath();
        return scenario &&
               may_run_guests_(std::string(as_text(scenario->view())), folder.toStdString());
    }

    // Only the command expands a `from` line, so the two parsers can stop at different errors.
    Wording gist_of(const std::string& problem) const {
        if (find_error_ == nullptr) return {};
        const auto scenario = os::read_file(path_, reread_bytes_max);
        if (!scenario) return {};
        const std::optional<InputError> error = find_error_(std::string(as_text(scenario->view())));
        if (!error || problem.find(error->what) == std::string::npos) return {};
        const Wording line = Wording::verbatim(std::to_string(error->line));
        return Wording(tr_later("Line %1: %2"), {line, wording_of(*error).message()});
    }

    Simulator::FindError find_error_;
    Simulator::MayRunGuests may_run_guests_;
    std::string path_;
    QTemporaryDir directory_;
    std::optional<os::Spawned> child_;
    std::string problem_;
};

}  // namespace

std::unique_ptr<Source> Simulator::run_file(const std::string& path,
                                            std::optional<std::uint64_t> seed) const {
    auto source = std::make_unique<ChildSource>(find_error_, may_run_guests_);
    source->start(program_, path, seed);
    return source;
}

std::unique_ptr<Source> Simulator::run_text(const std::string& scenario) const {
    auto source = std::make_unique<ChildSource>(find_error_, may_run_guests_);
    const std::string path = source->path_of("branch.scenario");
    ignore(os::write_file(path, as_bytes(scenario)), "the simulator reports a missing file");
    source->start(program_, path);
    return source;
}

}  // namespace glasslog::gui
