#include "sim/fuzz/subjects.hpp"

#include "sim/direct/explorer.hpp"
#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/direct/zookeeper/model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace glasslog::sim::fuzz {
namespace {

// One seed of so many draws a mixed scenario.
constexpr std::uint64_t mixed_every = 4;

struct Subject {
    Feature feature;
    std::array<std::string_view, 4> sources;  // the beginnings of paths below core
};

constexpr Subject subject_table[]{
    {Feature::replication, {"replication/", "log/", "broker/cluster/", "metadata/controller/"}},
    {Feature::transactions, {"coordinator/transaction/", "log/", "replication/partition/"}},
    {Feature::voters, {"raft/", "metadata/driver/"}},
    {Feature::compaction, {"storage/", "replication/maintenance/"}},
    {Feature::classic_groups, {"coordinator/group/"}},
    {Feature::zookeeper_mode, {"zookeeper_mode/", "zookeeper/client/"}},
    {Feature::share_groups, {"coordinator/share/", "coordinator/group/machine/share"}},
    {Feature::damage, {"storage/", "raft/driver/", "replication/replica_damage"}},
    {Feature::reassignment, {"metadata/", "replication/"}},
    {Feature::consumer_groups, {"coordinator/group/"}},
    {Feature::tiers, {"replication/tiered/"}},
    {Feature::zookeeper_clients, {"zookeeper/"}},
    {Feature::deleted_records, {"storage/", "replication/maintenance/"}},
    {Feature::streams_groups, {"coordinator/group/"}},
    {Feature::snapshots, {"raft/", "metadata/driver/"}},
    {Feature::directories, {"replication/directories/", "broker/disks/"}},
    {Feature::topic_changes, {"metadata/"}}};

template <direct::Model M>
std::optional<DirectFailure> run_model(std::uint64_t first,
                                       std::uint64_t count,
                                       const Mistake* mistake) {
    direct::ExploreOptions options;
    if (mistake != nullptr) options.planted = {mistake};
    for (std::uint64_t seed = first; seed != first + count; ++seed) {
        const std::optional<Finding> finding = direct::explore<M>(options, seed).finding;
        if (!finding) continue;
        const std::string planted =
            mistake == nullptr ? "" : fmt::format(" --mistake {}", mistake->name);
        return DirectFailure{{std::string(finding->property->name), finding->text, std::nullopt},
                             fmt::format("direct {}{} --seed {} --shrink", M::name, planted, seed)};
    }
    return std::nullopt;
}

struct DirectModel {
    Simulation simulation;
    decltype(&run_model<kraft::Model>) run;
    std::uint64_t run_count;  // for one seed
    std::array<Feature, 2> subjects;
};

constexpr DirectModel direct_models[]{
    {Simulation::partitions,
     run_model<partitions::Model>,
     40,
     {Feature::replication, Feature::reassignment}},
    {Simulation::raft, run_model<kraft::Model>, 80, {Feature::voters, Feature::snapshots}},
    {Simulation::zookeeper,
     run_model<zk::Model>,
     30,
     {Feature::zookeeper_clients, Feature::zookeeper_clients}}};

std::vector<const DirectModel*> models_of(std::span<const Feature> foci) {
    std::vector<const DirectModel*> models;
    for (const DirectModel& model : direct_models) {
        if (foci.empty() || std::ranges::find_first_of(foci, model.subjects) != foci.end())
            models.push_back(&model);
    }
    return models;
}

}  // namespace

bool can_plant(const std::string& mistake, std::span<const Feature> foci) {
    const Mistake* const planted = mistake_named(mistake);
    const auto fits = [planted](const DirectModel* model) {
        return planted->fits(model->simulation);
    };
    return planted != nullptr &&
           (planted->fits(Simulation::scenario) || std::ranges::any_of(models_of(foci), fits));
}

Turn turn_of(std::uint64_t seed, std::span<const Feature> foci) {
    const bool is_dense = seed % mixed_every != 0;
    const std::uint64_t turn = is_dense ? seed - seed / mixed_every - 1 : seed / mixed_every;
    if (!foci.empty()) return {foci[turn % foci.size()], is_dense};
    if (!is_dense) return {};
    return {subject_table[turn % std::size(subject_table)].feature, true};
}

std::vector<Feature> subjects_of(std::span<const std::string> files) {
    constexpr std::string_view core = "core/";
    Features found;
    for (const std::string_view file : files) {
        if (!file.starts_with(core)) continue;
        const auto has_file = [path = file.substr(core.size())](std::string_view source) {
            return !source.empty() && path.starts_with(source);
        };
        bool is_known = false;
        for (const Subject& subject : subject_table) {
            if (std::ranges::none_of(subject.sources, has_file)) continue;
            found.insert(subject.feature);
            is_known = true;
        }
        if (!is_known) return {};
    }
    return {found.begin(), found.end()};
}

std::optional<DirectFailure> run_direct(std::uint64_t seed,
                                        std::span<const Feature> foci,
                                        const std::string& mistake) {
    const Mistake* const planted = mistake_named(mistake);
    const std::vector<const DirectModel*> models = models_of(foci);
    if (models.empty()) return std::nullopt;
    const DirectModel& model = *models[seed % models.size()];
    if (planted != nullptr && !planted->fits(model.simulation)) return std::nullopt;
    return model.run((seed - 1) / models.size() * model.run_count + 1, model.run_count, planted);
}

}  // namespace glasslog::sim::fuzz
