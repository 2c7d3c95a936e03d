#include "gui/window/sources/node_switches.hpp"

#include "core/broker/config/config.hpp"
#include "core/os/process.hpp"

#include <QDir>
#include <QFile>
#include <QFileInfo>

#include <algorithm>

namespace glasslog::gui {
namespace {

// Returns the file of `glasslog broker --config FILE`, or "" for other processes. With another user
// or another network, the same address would belong to another cluster.
QString broker_config_of(const QFileInfo& process) {
    const auto network_of = [](const QString& path) {
        return QFileInfo(QFile::symLinkTarget(path + "/ns/net")).fileName();
    };
    const QFileInfo self("/proc/self");
    QFile command(process.filePath() + "/cmdline");
    if (process.ownerId() != self.ownerId() || !command.open(QIODevice::ReadOnly)) return {};
    const QByteArrayList words = command.readAll().split('\0');
    const bool is_broker = words.size() > 3 && words[1] == "broker" && words[2] == "--config";
    if (!is_broker || network_of(process.filePath()) != network_of(self.filePath())) return {};
    return QFile::decodeName(words[3]);
}

bool describes_one_of(const QString& file, const std::map<NodeId, runtime::Endpoint>& brokers) {
    const std::string path = file.toStdString();
    const auto text = os::read_file(path, 1 << 20);
    if (!text) return false;
    auto properties = broker::parse_properties(as_text(text->view()), path);
    if (!properties) return false;
    const auto config = broker::config_from(std::move(*properties), path);
    const auto broker = config ? brokers.find(config->node_id) : brokers.end();
    return broker != brokers.end() && std::ranges::count(config->listeners,
                                                         broker->second,
                                                         &broker::ListenerAddress::advertised) > 0;
}

}  // namespace

NodeSwitches::~NodeSwitches() {
    for (auto& [node, command] : commands_) {
        command.kill();
        command.waitForFinished();
    }
}

// `glasslog up` keeps the file of each node in DIR/node-N, and its own pipe in DIR.
void NodeSwitches::find(const std::map<NodeId, runtime::Endpoint>& brokers) {
    if (is_found() || std::exchange(searched_, brokers) == brokers) return;
    for (const QFileInfo& process :
         QDir("/proc").entryInfoList({"[1-9]*"}, QDir::Dirs, QDir::Unsorted)) {
        const QString file = broker_config_of(process);
        const QString directory = QDir::cleanPath(file + "/../..");
        if (!QDir::isAbsolutePath(file) || !QFileInfo::exists(directory + "/control")) continue;
        if (!describes_one_of(file, brokers)) continue;
        program_ = QFile::symLinkTarget(process.filePath() + "/exe");
        directory_ = directory;
        return;
    }
}

std::optional<Phrase> NodeSwitches::refusal(NodeId node) const {
    if (!is_found())
        return phrase(
            "The window can switch only the nodes that glasslog up runs on this computer.");
    if (commands_.contains(node)) return phrase("The node is still being switched.");
    return std::nullopt;
}

void NodeSwitches::give(Order order, NodeId node) {
    const char* const options[] = {"--kill", "--restart", "--pause", "--resume"};
    commands_[node].start(
        program_,
        {"up", options[std::size_t(order)], QString::number(node.value()), "--data", directory_});
}

std::optional<Phrase> NodeSwitches::take_failure() {
    for (auto at = commands_.begin(); at != commands_.end();) {
        QProcess& command = at->second;
        command.waitForFinished(0);
        if (command.state() != QProcess::NotRunning) {
            ++at;
            continue;
        }
        const bool has_run = command.error() != QProcess::FailedToStart;
        const bool has_failed = !has_run || command.exitCode() != 0;
        const QString reason = has_run ? command.readAllStandardError() : command.errorString();
        const Phrase failure = phrase("Cannot switch node %1: %2",
                                      at->first.value(),
                                      reason.section('\n', 0, 0).toStdString());
        at = commands_.erase(at);
        if (has_failed) return failure;
    }
    return std::nullopt;
}

}  // namespace glasslog::gui
