#include "gui/window/shell/phones.hpp"

#include "core/os/network/network_interfaces.hpp"
#include "gui/classroom/classroom.hpp"
#include "gui/classroom/voting_page.hpp"

#include <QTimer>
#include <qrencode.h>

namespace glasslog::gui {
namespace {

constexpr int phones_interval_ms = 25;

std::vector<std::vector<bool>> qr_rows_of(const std::string& text) {
    const std::unique_ptr<QRcode, void (*)(QRcode*)> code(
        QRcode_encodeString8bit(text.c_str(), 0, QR_ECLEVEL_L),
        QRcode_free);
    std::vector<std::vector<bool>> rows(code ? std::size_t(code->width) : 0);
    for (std::size_t i = 0; i < rows.size() * rows.size(); ++i)
        rows[i / rows.size()].push_back((code->data[i] & 1) != 0);
    return rows;
}

// It has a timer of its own, so that phones stay connected while the teacher shows another screen.
class Phones final : public Audience {
public:
    Expected<void, IoError> open(std::optional<std::uint16_t> port) {
        TRY(classroom_.open(voting_page(), port));
        QObject::connect(&timer_, &QTimer::timeout, &timer_, [this] { classroom_.serve(); });
        timer_.start(phones_interval_ms);
        return {};
    }

    std::vector<Invitation> invitations() const override {
        std::vector<Invitation> all;
        for (const os::NetworkInterface& network : os::network_interfaces()) {
            const bool is_offline = network.reach() == os::Reach::loopback;
            const std::string url = classroom_.url(network.address);
            all.push_back({is_offline ? "" : network.name, url, qr_rows_of(url)});
        }
        return all;
    }

    void show(const ClassBallot& ballot) override { classroom_.show(ballot); }

    Turnout turnout() const override {
        return {classroom_.room().phone_count(), classroom_.room().tally()};
    }

private:
    Classroom classroom_;
    QTimer timer_;
};

}  // namespace

Expected<std::unique_ptr<Audience>, IoError> serve_phones(std::optional<std::uint16_t> port) {
    auto phones = std::make_unique<Phones>();
    TRY(phones->open(port));
    return std::unique_ptr<Audience>(std::move(phones));
}

}  // namespace glasslog::gui
