#include "gui/app/screens/settings_sheet.hpp"

#include "gui/app/parts/plain_text.hpp"
#include "gui/app/parts/sheet.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// A broker has hundreds of settings, so the list grows by this many on request.
constexpr std::size_t settings_page = 10;

bool has_words(const Setting& setting, const std::string& query, const Translator& tr) {
    const std::string text = in_lower_case(setting.key + " " + tr(setting.sentence));
    return std::ranges::all_of(split(in_lower_case(query), ' '), [&](const std::string& word) {
        return text.find(word) != text.npos;
    });
}

}  // namespace

void SettingsSheet::open(const Part& part) {
    part_ = part;
    revision_.reset();
    settings_.clear();
    query_.clear();
    typed_.clear();
    shown_max_ = settings_page;
}

void SettingsSheet::set(const std::string& key, const std::string& value) {
    if (part_ && stage_.apply(gestures::SetSetting{*part_, key, value})) typed_.erase(key);
}

void SettingsSheet::lay_out(Composer& composer, const Workshop& workshop) {
    // In the past, settings also change without a new revision.
    if (workshop.catching_up() || workshop.now() < workshop.edge()) revision_.reset();
    if (!workshop.catching_up() && revision_ != workshop.revision()) {
        settings_ = workshop.settings_of(*part_);
        if (workshop.now() >= workshop.edge()) revision_ = workshop.revision();
    }
    const Translator& tr = composer.tr();
    const bool is_cluster = part_->kind == Part::Kind::cluster;
    Sheet sheet{.id = "settings/" + part_->name,
                .icon = Icon::settings,
                .title = is_cluster ? tr("Settings of the cluster")
                                    : workshop.model().cast.name_of(part_->name, tr),
                .close = [this] { close(); },
                .width = 380,
                .narrow_share = 0.7};
    if (!is_cluster)
        sheet.footer = [&](Surface& surface, Box box) { add_removal(surface, box, workshop); };
    add_sheet(composer, sheet, [&](Surface& surface, Size size) {
        return add_content(surface, {sheet_margin, 4, size.width - 2 * sheet_margin, 38});
    });
}

void SettingsSheet::add_removal(Surface& surface, Box box, const Workshop& workshop) {
    const gestures::Remove removal{*part_};
    const std::optional<Phrase> refusal = workshop.refusal_of(removal);
    add_button(surface,
               {.id = "remove",
                .box = box,
                .name = surface.tr("Remove from the cluster"),
                .refusal = refusal ? surface.tr(*refusal) : "",
                .press =
                    [this, removal] {
                        if (stage_.apply(removal)) close();
                    }},
               {ButtonStyle::plain, Icon::bin});
}

double SettingsSheet::add_content(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    if (settings_.size() > settings_page) {
        add_field(surface,
                  {.id = "settings/search",
                   .box = box,
                   .name = tr("Search the settings"),
                   .value = query_,
                   .edit = [this](const std::string& text) { query_ = text; },
                   .typing = {{Color::text, 15}, tr("Search %1 settings", settings_.size())}},
                  Icon::search);
        box.y += 50;
    }
    std::size_t count = 0;
    for (const Setting& setting : settings_) {
        if (!query_.empty() && !has_words(setting, query_, tr)) continue;
        if (++count > shown_max_) break;
        box.y = add_setting(surface, box, setting);
    }
    if (count == 0 && !query_.empty())
        box.y = add_paragraph(surface,
                              "settings/none",
                              box,
                              tr("No setting has these words."),
                              type::soft);
    if (count <= shown_max_) return box.y + 8;
    add_button(surface,
               {.id = "settings/more", .box = box, .name = tr("Show more"), .press = [this] {
                    shown_max_ += settings_page;
                }});
    return box.bottom() + sheet_margin;
}

double SettingsSheet::add_setting(Surface& surface, Box box, const Setting& setting) {
    const std::string id = "setting/" + setting.key;
    draw_rule(surface.scene, {box.x, box.y, box.width, 1});
    box.y = surface.scene.paragraph(box.translated(0, 12), setting.key, type::action) + 3;
    box.y = std::round(add_paragraph(surface,
                                     id + "/sentence",
                                     box,
                                     surface.tr(setting.sentence),
                                     type::note)) +
            8;
    const Options options{
        id,
        setting.key,
        setting.choices,
        std::size_t(std::ranges::find(setting.choices, setting.value) - setting.choices.begin()),
        [this, setting](std::size_t index) { set(setting.key, setting.choices[index]); }};
    if (!setting.choices.empty() && options.width() <= box.width)
        add_options(surface, box, options);
    else
        add_value_field(surface, box, setting);
    box.y = box.bottom();
    if (setting.value != setting.usual && !setting.usual.empty())
        box.y = surface.scene.paragraph(box.translated(0, 4),
                                        surface.tr("The default is %1.", setting.usual),
                                        type::note);
    return std::round(box.y) + 14;
}

void SettingsSheet::add_value_field(Surface& surface, Box box, const Setting& setting) {
    const std::string id = "setting/" + setting.key;
    const auto typed = typed_.find(setting.key);
    const bool is_changed = typed != typed_.end() && typed->second != setting.value;
    const std::string text = surface.tr("Apply");
    const double width = is_changed ? button_width(text) : 0;
    const auto apply = [this, key = setting.key] {
        if (typed_.contains(key)) set(key, std::string(typed_[key]));
    };
    add_field(surface,
              {.id = id,
               .box = box.adjusted(0, 0, is_changed ? -width - 8 : 0, 0),
               .name = setting.key,
               .value = is_changed ? typed->second : setting.value,
               .press = apply,
               .edit = [this, key = setting.key](const std::string& value) { typed_[key] = value; },
               .typing = {{Color::text, 15}, surface.tr("not set"), 200}});
    if (!is_changed) return;
    add_button(surface,
               {.id = id + "/apply",
                .box = {box.right() - width, box.y, width, box.height},
                .name = text,
                .press = apply},
               {ButtonStyle::main});
}

}  // namespace glasslog::gui
