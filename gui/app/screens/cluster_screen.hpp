#pragma once

// A cluster of real processes on the stage, with its address for the user's own programs.

#include "gui/app/parts/stage_pane.hpp"

namespace glasslog::gui {

class ClusterScreen final : public Screen {
public:
    explicit ClusterScreen(Navigator& navigator)
        : navigator_(navigator), stage_(navigator, Tools::real) {}

    // Shows a cluster that runs elsewhere.
    void attach(std::unique_ptr<RealCluster> cluster);

    // Starts one on this computer, if the platform can.
    void start();

    // The App calls this also while another screen is shown, because the cluster does not wait.
    Progress advance(Duration elapsed) override;
    void lay_out_bars(Composer& composer) override;

    void lay_out_sheet(Composer& composer) override {
        if (!stage_.lay_out_question(composer)) stage_.lay_out_why(composer);
    }

    void lay_out_body(Composer& composer) override;

    bool key(Key key) override { return key == Key::escape && stage_.escape(); }

    std::vector<MenuEntry> menu(const Translator& tr) override;
    std::string announcement(const Translator& tr) const override;

    StagePane& stage() override { return stage_; }

private:
    bool is_running() const { return cluster_ && cluster_->state() == RealCluster::State::running; }

    void stop();
    double add_invitation(Surface& surface, Size size);
    void add_address_bar(Surface& surface, Size size);
    double add_lock(Surface& surface, Box room);
    double add_copy_button(Surface& surface,
                           const std::string& id,
                           Box room,
                           const std::string& text);

    Navigator& navigator_;
    std::unique_ptr<RealCluster> cluster_;
    bool is_own_ = false;  // it stops with the window
    StagePane stage_;
};

}  // namespace glasslog::gui
