#include "gui/session/branch.hpp"

#include "gui/model/text/sentences.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::gui {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::size_t chunk_events = 500;  // appended between two looks at the clock

// The scenario of a trace, with the seed of its run instead of the default one.
std::string scenario_of(const trace::TraceHeader& header) {
    std::string text = header.configuration;
    const std::size_t seed = text.find(" seed ", text.find("\nmodel "));
    if (seed == text.npos) return text;
    return text.replace(seed, text.find('\n', seed) - seed, fmt::format(" seed {}", header.seed));
}

}  // namespace

Origin origin_of(const std::string& scenario) {
    Origin origin;
    for (std::string_view rest = scenario; !rest.empty();) {
        const std::string line(rest.substr(0, rest.find('\n')));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        const std::string code =
            line.find('"') == line.npos ? line.substr(0, line.find('#')) : line;
        const std::vector<std::string> words = split(code, ' ');
        const auto time =
            words.size() > 3 && words[0] == "branch" ? parse_time(words[2]) : std::nullopt;
        if (!time || time->nanoseconds() % 1'000'000 != 0) {
            origin.scenario += line + "\n";
            continue;
        }
        const std::size_t step = code.find(words[2]) + words[2].size() + 1;
        origin.acts.push_back(
            act_of(*time, code.substr(step, code.find_last_not_of(' ') + 1 - step)));
    }
    std::ranges::stable_sort(origin.acts, {}, &Act::time);
    return origin;
}

Act act_of(Instant time, const std::string& step) {
    const std::vector<std::string> words = split(step, ' ');
    if (words.size() < 3 || words[words.size() - 2] != "as" || step.ends_with('"'))
        return {time, step, {}};
    return {time, step.substr(0, step.rfind(" as ")), words.back()};
}

std::string scenario_text(const Origin& origin) {
    std::string text = origin.scenario;
    for (const Act& act : origin.acts) {
        text += fmt::format("branch   at {}ms {}", (act.time - Instant()).milliseconds(), act.step);
        text += act.label.empty() ? "\n" : " as " + act.label + "\n";
    }
    return text;
}

std::string with_change(const std::string& scenario, const std::string& change) {
    std::vector<std::string> lines = split(scenario, '\n');
    std::erase_if(lines, [](const std::string& line) { return line.starts_with("change "); });
    return join(lines, "\n") + "\nchange " + change + "\n";
}

bool Branch::take_batch() {
    Batch batch = source_->take();
    waiting_ = std::move(batch.events);
    waiting_at_ = 0;
    if (batch.header && !run_.header()) {
        run_.set_header(*batch.header);
        if (run_.is_simulation() && origin_.scenario.empty())
            origin_ = origin_of(scenario_of(*batch.header));
    }
    const bool is_over = is_live_ && !waiting_.empty();  // a cluster can be reached again
    if (!batch.problem.empty() || is_over) problem_ = tr_both(batch.problem.c_str());
    run_.is_sampled = batch.is_sampled;
    is_ended_ = batch.is_ended;
    if (is_ended_) source_.reset();
    return is_ended_ || !batch.problem.empty();
}

bool Branch::receive(std::chrono::milliseconds budget) {
    const Steady::time_point deadline = Steady::now() + budget;
    bool has_changed = waiting_at_ == waiting_.size() && source_ && take_batch();
    while (waiting_at_ < waiting_.size()) {
        const auto begin = std::make_move_iterator(waiting_.begin() + std::ptrdiff_t(waiting_at_));
        const std::size_t count = std::min(chunk_events, waiting_.size() - waiting_at_);
        waiting_at_ += count;
        has_changed = true;
        if (!run_.append({begin, begin + std::ptrdiff_t(count)})) {
            problem_ =
                tr_both("The trace has too many events for this window; its end is not shown.");
            is_ended_ = true;
            waiting_at_ = waiting_.size();
            source_.reset();
        }
        last_news_ = Steady::now();
        if (last_news_ >= deadline) break;
    }
    return has_changed;
}

void Branch::wait(Duration longest) {
    if (source_) source_->wait(longest);
}

void Branch::detach(std::size_t removed, const Origin& its_origin) {
    if (origin_.parent == removed) {
        origin_.parent = its_origin.parent;
        origin_.from = std::min(origin_.from, its_origin.from);
        origin_.continues = origin_.continues && its_origin.continues;
    } else if (origin_.parent > removed) {
        --*origin_.parent;
    }
}

bool Branch::is_quiet() const {
    return !is_ended_ && Steady::now() - last_news_ > std::chrono::seconds(2);
}

}  // namespace glasslog::gui
