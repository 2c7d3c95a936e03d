#pragma once

// The settings of a topic or a broker, and the form that changes one of them.

#include "gui/window/browser/page.hpp"

namespace glasslog::gui::browser {

// The settings of `subject`, as DescribeConfigs has returned them.
struct Settings {
    client::ConfigResource subject;
    std::vector<client::ConfigEntry> entries = {};
    std::optional<client::ClientError> error = {};
};

Settings read_settings(Link& link, const client::ConfigResource& subject);

// Settings that differ from the default come first.
class SettingsPanel final : public QWidget {
public:
    // `page` runs the changes.
    explicit SettingsPanel(Page& page);

    void set_settings(Settings settings);

private:
    const client::ConfigEntry* selected() const;
    void list();
    void ask();
    void change(const std::optional<std::string>& value);

    Page& page_;
    QLineEdit* filter_;
    QPushButton* change_;
    Table* table_;
    Form* form_;
    QLineEdit* value_;
    Settings settings_;

    // What the form is about; the table may change while it is open.
    client::ConfigResource asked_subject_;
    std::string asked_name_;
};

}  // namespace glasslog::gui::browser
