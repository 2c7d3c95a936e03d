#include "core/os/termination_handler.hpp"

#include "core/base/check.hpp"

#include <array>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

bool is_ignored(int signal) {
    struct sigaction present{};

    return ::sigaction(signal, nullptr, &present) == 0 && present.sa_handler == SIG_IGN;
}

}  // namespace

TerminationBlocker::TerminationBlocker() {
    sigset_t ending;
    sigemptyset(&ending);
    for (const int number : {SIGTERM, SIGINT, SIGHUP})
        sigaddset(&ending, number);
    pthread_sigmask(SIG_BLOCK, &ending, &before_);
}

TerminationBlocker::~TerminationBlocker() {
    pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

TerminationHandler::TerminationHandler(UniqueFunction<void()> at_first)
    : at_first_(std::move(at_first)) {
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    if (!is_ignored(SIGHUP)) sigaddset(&signals, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    signals_ = Descriptor(::signalfd(-1, &signals, SFD_CLOEXEC));
    wake_ = Descriptor(::eventfd(0, EFD_CLOEXEC));
    CHECK(signals_ && wake_);
    thread_ = std::thread([this] { wait(); });
}

TerminationHandler::~TerminationHandler() {
    const std::uint64_t one = 1;
    CHECK(::write(wake_.get(), &one, sizeof one) == sizeof one);
    thread_.join();
}

// wait() sets the flag before it takes the signal, so one of the two is always seen in this order.
bool TerminationHandler::has_signal() const {
    return wait_readable({signals_.get()}, Duration()).has_value() || has_signal_;
}

void TerminationHandler::wait() {
    bool is_first = true;
    while (true) {
        std::array<pollfd, 2> watched{pollfd{.fd = signals_.get(), .events = POLLIN, .revents = 0},
                                      pollfd{.fd = wake_.get(), .events = POLLIN, .revents = 0}};
        if (::poll(watched.data(), watched.size(), -1) < 0) continue;
        if (watched[1].revents != 0) return;
        has_signal_ = true;
        signalfd_siginfo received{};
        if (::read(signals_.get(), &received, sizeof received) != sizeof received) continue;
        if (!is_first) ::_exit(128 + static_cast<int>(received.ssi_signo));
        is_first = false;
        at_first_();
    }
}

}  // namespace glasslog::os
