#pragma once

// The settings of one part of the cluster, each with its present value and its sentence.

#include "gui/app/parts/stage_pane.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {

class SettingsSheet {
public:
    explicit SettingsSheet(StagePane& stage) : stage_(stage) {}

    void open(const Part& part);

    void close() { part_.reset(); }

    bool is_open() const { return part_.has_value(); }

    void lay_out(Composer& composer, const Workshop& workshop);

private:
    void add_removal(Surface& surface, Box box, const Workshop& workshop);
    double add_content(Surface& surface, Box box);
    double add_setting(Surface& surface, Box box, const Setting& setting);
    void add_value_field(Surface& surface, Box box, const Setting& setting);
    void set(const std::string& key, const std::string& value);

    StagePane& stage_;
    std::optional<Part> part_;
    std::vector<Setting> settings_;
    std::optional<std::uint64_t> revision_;  // the workshop's revision when `settings_` were read
    std::string query_;
    std::size_t shown_max_ = 0;
    std::map<std::string, std::string> typed_;  // by key; values that are not applied yet
};

}  // namespace glasslog::gui
