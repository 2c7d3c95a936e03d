#include "gui/app/lesson/class_poll.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr std::size_t offered_networks_max = 4;
constexpr double wide_invitation_width = 880;  // a sheet leaves this much of a laptop's screen

void draw_qr_code(Scene& scene, Box square, const std::vector<std::vector<bool>>& rows) {
    constexpr double margin = 4;     // light modules around the code, by ISO/IEC 18004
    constexpr double overlap = 0.5;  // leaves no seams at any scale
    const double side = square.width / (double(rows.size()) + 2 * margin);
    scene.rectangle(square, Look::framed(Color::edge, 1, Color::on_band, 18));
    for (std::size_t y = 0; y < rows.size(); ++y) {
        for (std::size_t x = 0; x < rows.size(); ++x) {
            const Box cell{square.x + (margin + double(x)) * side,
                           square.y + (margin + double(y)) * side,
                           side,
                           side};
            if (rows[y][x]) scene.rectangle(cell.grown(overlap), Look::solid(Color::band));
        }
    }
}

}  // namespace

void ClassPoll::end() {
    audience_.reset();
    invitations_.clear();
    rounds_.clear();
    ballot_ = {};
    turnout_ = {};
}

bool ClassPoll::follow(ClassBallot ballot) {
    ballot_ = std::move(ballot);
    Round& round = present_round();
    if (ballot_.right) round.is_closed = true;
    ballot_.round = round.number;
    ballot_.is_closed = round.is_closed;
    audience_->show(ballot_);
    const Turnout before = std::exchange(turnout_, audience_->turnout());
    return turnout_ != before;
}

void ClassPoll::toggle_round() {
    if (ballot_.choices.empty() || ballot_.right) return;
    Round& round = present_round();
    if (std::exchange(round.is_closed, true))
        round = {.number = round.number + 1, .earlier_votes = turnout_.votes};
    follow(ballot_);
}

void ClassPoll::complete(LessonBand& band, const Translator& tr) {
    const std::vector<int>& votes = turnout_.votes;
    if (votes.empty() || votes.size() != band.choices.size()) return;
    const std::vector<int>& earlier = present_round().earlier_votes;
    const int total = std::reduce(votes.begin(), votes.end());
    for (std::size_t i = 0; i < votes.size() && ballot_.is_closed; ++i) {
        band.choices[i].votes = votes[i];
        if (i < earlier.size()) band.choices[i].earlier_votes = earlier[i];
    }
    if (ballot_.right) return;
    band.turnout = tr("Phones: %1", phone_count()) + " · " + tr("votes: %1", total);
    band.vote_command =
        LessonBand::Command{"votes",
                            Icon::chart,
                            ballot_.is_closed ? tr("Vote again") : tr("Show the votes"),
                            [this] { toggle_round(); }};
}

// The networks are listed each time, because a teacher may have started a hotspot meanwhile.
void ClassPoll::toggle_invitation() {
    if (is_inviting()) {
        invitations_.clear();
        return navigator_.move_focus("continue");
    }
    if (!is_open()) {
        auto invited = navigator_.platform().invite_class();
        if (!invited) return navigator_.notify(invited.error());
        open(std::move(*invited));
    }
    invitations_ = audience_->invitations();
    invitations_.resize(std::min(invitations_.size(), offered_networks_max));
    network_ = std::min(network_, invitations_.size() - 1);
    navigator_.move_focus("invitation/close");
}

void ClassPoll::lay_out_invitation(Composer& composer) {
    const auto draw = [&](Surface& surface, Size size) {
        const bool is_wide = size.width >= wide_invitation_width;
        const double side =
            std::clamp(size.height - 64,
                       200.0,
                       is_wide ? size.width * 0.46 : std::max(200.0, size.width - 32));
        const Box code = is_wide ? Box{40, std::max(0.0, size.height - side) / 2, side, side}
                                 : Box{16, 8, side, side};
        draw_qr_code(surface.scene, code, invitations_[network_].code);
        describe(surface, "invitation/code", code, surface.tr("QR code of the address"));
        const Box text = is_wide ? Box{code.right() + 48,
                                       std::max(8.0, code.center().y - 220),
                                       size.width - side - 128,
                                       0}
                                 : Box{16, code.bottom() + 16, size.width - 32, 0};
        return add_directions(surface, text, is_wide) + 16;
    };
    composer.add({"invitation", composer.tr("Invite the class"), composer.room()},
                 Color::ground,
                 draw);
}

double ClassPoll::add_directions(Surface& surface, Box box, bool is_large) {
    const Translator& tr = surface.tr;
    const Invitation& invitation = invitations_[network_];
    const auto add = [&](const std::string& id, const std::string& text, Letters letters) {
        if (!is_large) letters.pixels = std::max(type::pixels_min, letters.pixels * 2 / 3);
        box.y = add_paragraph(surface, "invitation/" + id, box, text, letters) + 20;
    };
    add("title", tr("Vote with your phone"), {Color::text, 42, Weight::bold});
    if (invitation.network.empty())
        add("advice",
            tr("This computer is in no network, so phones cannot connect."),
            {Color::harm, 24});
    else
        add("advice",
            tr("Join the Wi-Fi of this room, and scan the code."),
            {Color::text_soft, 24});
    Letters address{Color::accent, 32, Weight::semibold};
    while (address.pixels > 20 && address.width(invitation.url) > box.width)
        --address.pixels;
    add("address", invitation.url, address);
    add("count", tr("Phones: %1", phone_count()), {Color::text, 32, Weight::bold});
    box.y = add_networks(surface, box) + 8;

    const Box button{box.x, box.y, std::min(230.0, box.width / 2 - 6), 48};
    const int pixels = is_large ? 18 : 15;
    add_button(surface,
               {.id = "invitation/close",
                .box = button,
                .name = tr("Back to the lesson"),
                .press = [this] { toggle_invitation(); }},
               {.style = ButtonStyle::main, .pixels = pixels});
    add_button(surface,
               {.id = "invitation/end",
                .box = button.translated(button.width + 12, 0),
                .name = tr("End the class"),
                .press = [this] { end(); }},
               {.pixels = pixels});
    return button.bottom();
}

double ClassPoll::add_networks(Surface& surface, Box box) {
    if (invitations_.size() == 1) return box.y;
    Options networks{"invitation/network",
                     surface.tr("Network"),
                     {},
                     network_,
                     [this](std::size_t index) { network_ = index; }};
    for (const Invitation& invitation : invitations_)
        networks.texts.push_back(invitation.network);
    draw_text(surface.scene, {box.x, box.y + 8}, networks.name, type::label);
    add_options(surface,
                {box.x, box.y + 22, std::min(box.width, networks.width() + 60), 38},
                networks);
    return box.y + 76;
}

}  // namespace glasslog::gui
