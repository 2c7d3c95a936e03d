#pragma once

// The process of `glasslog up --temporary`. It kills its nodes and deletes their data when its
// standard input is closed, which also happens if the window is killed.

#include "core/base/text/phrase.hpp"

#include <QProcess>

#include <optional>
#include <string>

namespace glasslog::gui {

class TemporaryCluster {
public:
    static constexpr int broker_count = 3;

    TemporaryCluster(const std::string& program, int port);

    // It waits a moment for the process, so that the next cluster gets the same ports.
    ~TemporaryCluster();

    // Reads what the process has printed, without waiting.
    void poll();

    // Returns the addresses of the brokers; they are empty until all nodes are ready.
    const std::string& address() const { return address_; }

    // Returns why the process has ended, if it has.
    const std::optional<Phrase>& failure() const { return failure_; }

private:
    QProcess process_;
    std::string address_;
    QString directory_;
    std::optional<Phrase> failure_;
};

}  // namespace glasslog::gui
