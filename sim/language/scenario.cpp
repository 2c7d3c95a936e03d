#include "sim/language/scenario.hpp"

#include "core/base/overloaded.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/chaos_parser.hpp"
#include "sim/language/parser/ecosystem_parser.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/property_parser.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/language/parser/workshop_parser.hpp"
#include "sim/language/parser/zookeeper_parser.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

std::string print_range(const Latency& latency) {
    const bool is_single = latency.low == latency.high;
    std::string out = duration_text(latency.low);
    if (!is_single) out += ".." + duration_text(latency.high);
    if (latency.shape == Shape::exponential) out += " exp";
    return out;
}

std::string print_header(const Scenario& s) {
    std::string out = fmt::format("scenario \"{}\"\n", s.title);
    if (!s.title_pt.empty()) out += fmt::format("scenario.pt \"{}\"\n", s.title_pt);
    if (!s.about.empty()) out += fmt::format("about    \"{}\"\n", s.about);
    if (!s.about_pt.empty()) out += fmt::format("about.pt \"{}\"\n", s.about_pt);
    if (!s.task.empty()) out += fmt::format("task     \"{}\"\n", s.task);
    if (!s.task_pt.empty()) out += fmt::format("task.pt  \"{}\"\n", s.task_pt);
    for (const Change& offer : s.offers)
        out += fmt::format("offer    {}\n", print(offer));
    for (const Homework& one : s.homework) {
        out += fmt::format("homework \"{}\" \"{}\"\n", one.task, one.answer);
        if (!one.task_pt.empty())
            out += fmt::format("homework.pt \"{}\" \"{}\"\n", one.task_pt, one.answer_pt);
    }
    if (s.course.session > 0)
        out += fmt::format("course   {}.{}\n", s.course.session, s.course.position);
    if (!s.twin_of.empty()) out += fmt::format("twin-of  \"{}\"\n", s.twin_of);
    if (!s.mistake.empty()) out += fmt::format("mistake  {}\n", s.mistake);
    if (!s.focus.empty()) out += fmt::format("focus    {}\n", s.focus);
    if (!s.level.empty()) out += fmt::format("level    {}\n", s.level);
    if (s.minutes > 0) out += fmt::format("minutes  {}\n", s.minutes);
    return out + fmt::format("model    {}      seed {}\n\n", s.model, s.seed);
}

std::string print_work(const LoadSpec& load) {
    return std::visit(
        overloaded{
            [&](const ProduceLoad&) { return "produce " + load.topic + print_options(load); },
            [&](const ConsumeLoad&) { return "consume " + load.topic + print_options(load); },
            [&](const MemberLoad& m) {
                return fmt::format("consume {} group {} protocol {}{}",
                                   load.topic,
                                   m.group,
                                   trace::spelling(m.protocol),
                                   print_options(load));
            },
            [&](const WorkerLoad& w) {
                return fmt::format("consume {} share {}{}",
                                   load.topic,
                                   w.group,
                                   print_options(load));
            },
            [](const TopicsLoad& t) {
                std::string out =
                    fmt::format("topics rate {}/s partitions {}", t.rate_per_second, t.partitions);
                if (t.count) out += fmt::format(" count {}", *t.count);
                return out;
            },
            [](const VotersLoad& v) {
                return fmt::format("voters every {}", duration_text(v.every));
            },
            [](const MisfitLoad& m) {
                return fmt::format("misfit every {}", duration_text(m.every));
            },
            [&](const ReassignLoad& r) {
                return fmt::format("reassign {} every {}", load.topic, duration_text(r.every));
            },
            [&](const PipelineLoad& p) {
                return fmt::format("pipeline {} every {}", load.topic, duration_text(p.every));
            },
            [](const InspectLoad& i) {
                return fmt::format("inspect {}every {}",
                                   i.is_of_records ? "records " : "",
                                   duration_text(i.every));
            },
            [](const DriftLoad& d) { return "drift every " + duration_text(d.every); },
            [](const HogLoad& h) {
                return fmt::format("hog connections {} size {} every {}",
                                   h.connection_count,
                                   h.request_bytes,
                                   duration_text(h.every));
            },
            [&](const SourceLoad& s) { return fmt::format("source {} {}", load.topic, print(s)); },
            [&](const JobLoad& j) { return fmt::format("count {} {}", load.topic, print(j)); },
            [&](const RegistryLoad& r) {
                return fmt::format("registry {} compatibility {}",
                                   load.topic,
                                   trace::spelling(r.compatibility));
            },
            [](const SessionLoad& s) { return print(s); },
            [](const GuestLoad& g) { return print(g); },
            [](const ResourceLoad& r) {
                return std::string(r.is_fenced ? "resource" : "resource unfenced");
            }},
        load.work);
}

std::string print_cluster(const Scenario& s) {
    std::string out = s.brokers.empty() ? "cluster" : "cluster  brokers";
    for (const std::string& broker : s.brokers)
        out += " " + broker;
    if (!s.controllers.empty()) out += "   controllers";
    if (s.is_combined) {
        out += " combined";
    } else {
        for (const std::string& controller : s.controllers)
            out += " " + controller;
    }
    if (!s.ensemble.empty()) out += fmt::format("   ensemble {}", fmt::join(s.ensemble, " "));
    out += print_settings(s.ensemble_configs);
    if (s.is_zookeeper_mode) out += "   coordination zookeeper";
    for (const std::string& broker : s.late_brokers)
        out += "   later " + broker;
    if (!s.release.empty()) out += "   release " + s.release;
    if (s.is_quorum_static) out += "   quorum static";
    if (!s.client_versions.empty()) out += "   clients " + s.client_versions;
    if (s.directories > 1) out += fmt::format("   directories {}", s.directories);
    return out + fmt::format("   reactors {}{}\n", s.reactors, print_settings(s.broker_configs));
}

std::string print_trigger(const Block& block) {
    return std::visit(
        overloaded{[](const At& at) { return "at " + print_range({at.time, at.time + at.spread}); },
                   [](const After& after) {
                       return "after " + print_range({after.time, after.time + after.spread});
                   },
                   [](const When& when) {
                       std::string out = fmt::format("when {} within {}",
                                                     print(when.condition),
                                                     duration_text(when.within));
                       if (!when.fail.empty()) out += fmt::format(" else fail \"{}\"", when.fail);
                       return out;
                   }},
        block.trigger);
}

}  // namespace

std::vector<std::string> server_names(const Scenario& scenario) {
    std::vector<std::string> names = scenario.brokers;
    for (const std::string& controller : scenario.controllers) {
        if (std::ranges::count(scenario.brokers, controller) == 0) names.push_back(controller);
    }
    return names;
}

std::vector<std::string> all_server_names(const Scenario& scenario) {
    std::vector<std::string> names = server_names(scenario);
    names.insert(names.end(), scenario.ensemble.begin(), scenario.ensemble.end());
    return names;
}

bool has_store(const Scenario& scenario) {
    const Settings::value_type enabled{settings::remote_log_storage_system_enable.key, "true"};
    return std::ranges::count(scenario.broker_configs, enabled) > 0;
}

std::string print(const Change& change) {
    return change.name + " " + change.words;
}

std::string print(const TopicSpec& topic) {
    return fmt::format("{} partitions {} replicas {}{}",
                       topic.name,
                       topic.partitions,
                       topic.replicas,
                       print_settings(topic.configs));
}

std::string print(const LoadSpec& load) {
    return load.client + " " + print_work(load) + print(load.tuning);
}

std::string print_settings(const Settings& settings) {
    std::string out;
    for (const auto& [key, value] : settings) {
        const char* const quote = std::ranges::any_of(value, ends_word) ? "\"" : "";
        out += fmt::format(" {0}={1}{2}{1}", key, quote, value);
    }
    return out;
}

std::string print(const Use& use) {
    std::string text = "use " + use.name;
    for (const std::string& word : use.words)
        text +=
            word.empty() || std::ranges::any_of(word, ends_word) ? " \"" + word + '"' : " " + word;
    return text;
}

std::string print_setup(const Scenario& s) {
    std::string out = print_cluster(s);
    out += fmt::format("net      latency {}\n", print_range(s.latency));
    out += fmt::format("disk     fsync {} append {} read {} crash-model {}\n",
                       print_range(s.disk.sync),
                       print_range(s.disk.append),
                       print_range(s.disk.read),
                       text(s.crash_model));
    for (const TopicSpec& topic : s.topics)
        out += fmt::format("topic    {}\n", print(topic));
    for (const LoadSpec& load : s.loads) {
        const bool is_guest = std::holds_alternative<GuestLoad>(load.work);
        out += fmt::format("{:9}{}\n", is_guest ? "guest" : "load", print(load));
    }
    return out + print_security(s);
}

std::string print(const Scenario& s) {
    std::string out = print_header(s) + (s.changes.empty() ? print_setup(s) : s.unchanged_setup);
    for (const Change& change : s.changes)
        out += fmt::format("change   {}\n", print(change));
    out += print_staging(s) + "\n";
    if (s.has_gate) out += "chaos    strict\n";
    for (const Chaos& chaos : s.chaos)
        out += print(chaos) + "\n";
    for (const TimedFault& fault : s.timed_faults)
        out += print(fault) + "\n";
    for (const FaultStep& fault : s.frozen_faults)
        out += fmt::format("chaos    frozen {}\n", print(Step(fault)));
    for (const Use& use : s.uses)
        out += print(use) + "\n";
    for (const Block& block : s.blocks) {
        out += print_trigger(block) + "\n";
        for (const Step& step : block.steps)
            out += fmt::format("         {}\n", print(step));
    }
    for (const Branch& branch : s.branches)
        out += fmt::format("branch   at {} {}\n", duration_text(branch.time), print(branch.step));
    return out + fmt::format("\n{}{}end      at {}{}\n",
                             s.is_always_strict ? "always   strict\n" : "",
                             print_properties(s),
                             duration_text(s.end),
                             s.is_resumed ? " resume" : "");
}

std::vector<std::string> targets_of(const Chaos& chaos, const Scenario& scenario) {
    if (chaos.targets == ChaosTargets::brokers) return scenario.brokers;
    if (chaos.targets == ChaosTargets::controllers) return scenario.controllers;
    if (chaos.targets == ChaosTargets::ensemble) return scenario.ensemble;
    if (chaos.targets == ChaosTargets::members) return vocabulary_of(scenario).members;
    if (chaos.targets == ChaosTargets::guests) return guest_names(scenario, GuestRole::application);
    std::vector<std::string> names;
    if (chaos.targets != ChaosTargets::clients) names = all_server_names(scenario);
    if (chaos.targets == ChaosTargets::servers) return names;
    for (const LoadSpec& load : scenario.loads) {
        const auto* const guest = std::get_if<GuestLoad>(&load.work);
        if (guest == nullptr || guest->role == GuestRole::application) names.push_back(load.client);
    }
    return names;
}

}  // namespace glasslog::sim
