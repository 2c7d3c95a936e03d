#include "gui/window/class_dialogs.hpp"

#include "core/os/network/network_interfaces.hpp"
#include "gui/window/dialogs.hpp"
#include "gui/window/main_window.hpp"

#include <QComboBox>
#include <QDialog>
#include <QEventLoop>
#include <QHeaderView>
#include <QLabel>
#include <QPainter>
#include <QProcess>
#include <QPushButton>
#include <QTreeWidget>
#include <qrencode.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr int page_timeout_ms = 30'000;
constexpr int count_interval_ms = 250;
constexpr int quiet_zone = 4;  // white modules around a QR code, by ISO/IEC 18004

// Black on white in every theme, and as large as whole pixels for each module permit.
class QrCode final : public QWidget {
public:
    void set_text(const std::string& text) {
        code_.reset(QRcode_encodeString8bit(text.c_str(), 0, QR_ECLEVEL_L));
        update();
    }

protected:
    void paintEvent(QPaintEvent*) override {
        if (!code_) return;
        const int count = code_->width;
        const int module = std::min(width(), height()) / (count + 2 * quiet_zone);
        QPainter painter(this);
        // Modules begin at whole pixels, so that their edges are sharp.
        painter.translate(QPoint((width() - count * module) / 2, (height() - count * module) / 2));
        const int side = (count + 2 * quiet_zone) * module;
        painter.fillRect(-quiet_zone * module, -quiet_zone * module, side, side, Qt::white);
        for (int i = 0; i < count * count; ++i) {
            if ((code_->data[i] & 1) != 0)
                painter.fillRect(i % count * module, i / count * module, module, module, Qt::black);
        }
    }

private:
    std::unique_ptr<QRcode, void (*)(QRcode*)> code_{nullptr, QRcode_free};
};

Expected<std::string, QString> read_page(const Simulator& simulator) {
    QProcess process;
    QEventLoop loop;
    QObject::connect(&process, &QProcess::finished, &loop, &QEventLoop::quit);
    QTimer::singleShot(page_timeout_ms, &process, &QProcess::kill);
    process.start(shown(simulator.program()), {"sim", "course", "page", "--out", "-"});
    if (!process.waitForStarted()) return Unexpected{process.errorString()};
    loop.exec(QEventLoop::ExcludeUserInputEvents);
    if (process.exitStatus() != QProcess::NormalExit) return Unexpected{process.errorString()};
    if (process.exitCode() == 0) return process.readAllStandardOutput().toStdString();
    return Unexpected{QString(process.readAllStandardError()).simplified()};
}

QLabel* centred_label(const QFont& font) {
    auto* const label = new QLabel;
    label->setTextFormat(Qt::PlainText);
    label->setAlignment(Qt::AlignCenter);
    label->setFont(font);
    return label;
}

}  // namespace

Expected<void, QString> open_class(MainWindow& window, std::optional<std::uint16_t> port) {
    const auto failure = [](const QString& reason) {
        return Unexpected{QObject::tr("The class cannot be invited: %1").arg(reason)};
    };
    const auto page = read_page(window.simulator());
    if (!page) return failure(page.error());
    const auto opened = window.classroom().open(*page, port);
    if (!opened) return failure(shown(opened.error().text()));
    return {};
}

void show_invitation(MainWindow& window) {
    Classroom& classroom = window.classroom();
    if (!classroom.is_open()) {
        if (const auto opened = open_class(window); !opened) return window.report(opened.error());
    }
    auto* const code = new QrCode;
    auto* const address = centred_label(font_of(window.width() / 32, Weight::bold));
    auto* const count = centred_label(font_of(int(sizes::narration * window.scale())));
    auto* const networks = new QComboBox;
    code->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Expanding);
    code->setAccessibleName(QObject::tr("QR code of the address"));
    address->setTextInteractionFlags(Qt::TextSelectableByMouse);
    networks->setAccessibleName(QObject::tr("Network"));
    QDialog* const dialog =
        dialog_of(window, {code, address, count, networks}, QDialogButtonBox::Close);

    const std::vector<os::NetworkInterface> interfaces = os::network_interfaces();
    QObject::connect(networks, &QComboBox::currentIndexChanged, dialog, [=, &classroom](int index) {
        const std::string url = classroom.url(interfaces[std::size_t(index)].address);
        code->set_text(url);
        address->setText(shown(url));
    });
    for (const os::NetworkInterface& one : interfaces)
        networks->addItem(QObject::tr("Network %1: %2").arg(shown(one.name), shown(one.address)));
    networks->setHidden(interfaces.size() == 1);

    const bool is_offline = interfaces.front().reach() == os::Reach::loopback;
    const QString advice =
        is_offline ? QObject::tr("This computer is in no network, so phones cannot connect.")
                   : QObject::tr("Join the Wi-Fi of this room, and scan the code.");
    const auto show_count = [=, &window] {
        count->setText(advice + "\n" + shown(window.classroom().summary(window.session().tr)));
    };
    show_count();
    auto* const timer = new QTimer(dialog);
    QObject::connect(timer, &QTimer::timeout, dialog, show_count);
    timer->start(count_interval_ms);
    dialog->resize(window.size() * 0.96);
    open_dialog(window, dialog, QObject::tr("Invite the class"), {});
}

void show_hand_ins(MainWindow& window) {
    auto* const list = new QTreeWidget;
    list->setAccessibleName(QObject::tr("Branches of the class"));
    list->setHeaderLabels({QObject::tr("Students"), QObject::tr("What they did")});
    list->header()->setSectionResizeMode(0, QHeaderView::ResizeToContents);
    list->setRootIsDecorated(false);
    QDialog* const dialog =
        dialog_of(window, {list}, QDialogButtonBox::Open | QDialogButtonBox::Cancel);
    dialog->findChild<QDialogButtonBox*>()
        ->button(QDialogButtonBox::Open)
        ->setText(QObject::tr("Open for all"));
    QObject::connect(list, &QTreeWidget::itemDoubleClicked, dialog, &QDialog::accept);

    // A list that changed while the teacher chooses would open the wrong row.
    const std::vector<HandInGroup> groups = window.classroom().room().hand_ins();
    for (const auto& [hand_in, count] : groups) {
        auto* const item = new QTreeWidgetItem(list, {QString::number(count), shown(hand_in.name)});
        item->setToolTip(1, item->text(1).replace(", ", "\n"));
    }
    list->setCurrentItem(list->topLevelItem(0));
    dialog->resize(window.size() * 0.7);
    open_dialog(window, dialog, QObject::tr("Branches of the class"), [&window, list, groups] {
        const HandIn& chosen = groups[std::size_t(list->currentIndex().row())].hand_in;
        const std::string refusal = window.classroom().show(chosen, window.session());
        if (!refusal.empty()) window.report(QObject::tr("Not available: %1.").arg(shown(refusal)));
    });
}

}  // namespace glasslog::gui
