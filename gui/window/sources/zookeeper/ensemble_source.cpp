#include "gui/window/sources/zookeeper/ensemble_source.hpp"

#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "core/zookeeper/client/client.hpp"
#include "core/zookeeper/client/four_letter_query.hpp"
#include "gui/model/text/language.hpp"
#include "gui/window/sources/piece_sink.hpp"
#include "gui/window/sources/zookeeper/ensemble_observer.hpp"

#include <algorithm>
#include <list>

namespace glasslog::gui {
namespace {

constexpr Duration sample_interval = Duration::seconds(1);
constexpr Duration word_timeout = Duration::seconds(2);
constexpr Duration piece_interval = Duration::milliseconds(50);
constexpr std::size_t read_znodes_max = 20'000;

class EnsembleSource final : public ThreadedSource {
public:
    EnsembleSource(const zookeeper::Ensemble& ensemble, const std::string& text)
        : node_({.reactors = 1, .worker_threads = 1}),
          runtime_(node_.runtimes().front()),
          ensemble_(ensemble),
          writer_(sink_,
                  {.build = "glasslog",
                   .configuration = "attached to " + text,
                   .origin = clock_.origin(),
                   .is_attached = true}),
          observer_(clock_, ensemble.chroot),
          samples_(ensemble.servers.size()) {
        begin();
    }

    ~EnsembleSource() override { finish(); }

    bool is_live() const override { return true; }

protected:
    Piece read() override;

    bool is_sampled() const override { return true; }

private:
    void open_session();
    void read_tree();
    void read_children(const std::string& path);
    void read_znode(const std::string& path, Discovery discovery);
    void send_words();
    void send_word(std::size_t server, const std::string& word);
    std::string notice() const;

    os::OsClock clock_;
    os::OsNode node_;
    runtime::Runtime runtime_;
    zookeeper::Ensemble ensemble_;
    PieceSink sink_;
    trace::TraceWriter writer_;
    EnsembleObserver observer_;

    std::unique_ptr<zookeeper::Client> client_;
    std::set<std::string> reading_;  // paths whose getData has no reply yet
    bool is_tree_cut_ = false;
    bool is_tree_denied_ = false;
    Instant connected_;  // when the session last had a connection

    std::vector<ServerSample> samples_;
    std::list<zookeeper::FourLetterQuery> queries_;
    std::size_t unanswered_count_ = 0;
    Instant next_sample_;
    std::set<std::string> denied_words_;
};

// The client has no chroot, because the four-letter words report whole paths.
void EnsembleSource::open_session() {
    zookeeper::ClientListener listener;
    listener.on_state = [this](zookeeper::SessionState state) {
        if (state == zookeeper::SessionState::connected) read_tree();
    };
    listener.on_event = [this](const zookeeper::WatchEvent& event) {
        if (event.type == zookeeper::EventType::deleted) return observer_.see_deletion(event.path);
        read_znode(event.path, Discovery::watch);
    };
    // Without a usable login, the window shows what everybody may read.
    const auto login = os::read_zookeeper_login();
    const zookeeper::ClientOptions options{.ensemble = {ensemble_.servers, ""},
                                           .session_timeout = Duration::seconds(6),
                                           .login = login ? *login : protocol::SaslLogin()};
    client_ = std::make_unique<zookeeper::Client>(runtime_, options, std::move(listener));
    connected_ = clock_.now();
}

// After every connection: a persistent watch does not report what has changed in between.
void EnsembleSource::read_tree() {
    is_tree_cut_ = false;
    client_->send(zookeeper::add_watch("/", zookeeper::WatchType::recursive),
                  [this](const zookeeper::Reply& reply) {
                      if (reply.error == zookeeper::Error::connection_loss) return;
                      is_tree_denied_ = reply.error != zookeeper::Error::ok;
                      read_children("/");
                  });
}

void EnsembleSource::read_children(const std::string& path) {
    client_->send(zookeeper::get_children(path), [this, path](const zookeeper::Reply& reply) {
        if (reply.error != zookeeper::Error::ok) return;
        observer_.see_children(path, reply.names);
        for (const std::string& name : reply.names)
            read_znode((path == "/" ? "" : path) + "/" + name, Discovery::listing);
    });
}

// An event precedes every reply that shows its change, so a read without a reply will show it.
void EnsembleSource::read_znode(const std::string& path, Discovery discovery) {
    const trace::ZnodePicture& root = *observer_.snapshot().zookeeper->root;
    const bool is_full = root.descendant_count + reading_.size() >= read_znodes_max;
    if (is_full && root.find(path) == nullptr) {
        is_tree_cut_ = true;
        return;
    }
    if (!reading_.insert(path).second && discovery == Discovery::watch) return;
    client_->send(
        zookeeper::get_data(path),
        [this, path, discovery](const zookeeper::Reply& reply) {
            reading_.erase(path);
            if (reply.error != zookeeper::Error::ok && reply.error != zookeeper::Error::no_auth)
                return;
            observer_.see_znode(path, reply, discovery);
            if (discovery == Discovery::listing) read_children(path);
        });
}

// A word that a server has denied is not sent to it again, until it has been unreachable.
void EnsembleSource::send_words() {
    next_sample_ = clock_.now() + sample_interval;
    queries_.clear();
    for (std::size_t server = 0; server < samples_.size(); ++server) {
        ServerSample& sample = samples_[server];
        if (sample.reach == Reach::refuses) sample.denied_words.clear();
        sample = {.denied_words = std::move(sample.denied_words)};
        for (const std::string word : {"srvr", "cons", "dump", "wchc"}) {
            if (word == "srvr" || !sample.denied_words.contains(word)) send_word(server, word);
        }
    }
}

void EnsembleSource::send_word(std::size_t server, const std::string& word) {
    ++unanswered_count_;
    const auto done = [this, server, word](const Expected<std::string, IoError>& answer) {
        ServerSample& sample = samples_[server];
        if (answer) sample.read(word, *answer, clock_.wall());
        if (!answer && word == "srvr")
            sample.reach =
                answer.error().code == IoCode::timed_out ? Reach::silent : Reach::refuses;
        if (--unanswered_count_ > 0) return;
        observer_.see_servers(samples_, client_->session());
        denied_words_.clear();
        for (const ServerSample& one : samples_)
            denied_words_.insert(one.denied_words.begin(), one.denied_words.end());
    };
    queries_.emplace_back(
        runtime_,
        zookeeper::FourLetterRequest{ensemble_.servers[server], word, word_timeout},
        done);
}

// What the window cannot show, and why.
std::string EnsembleSource::notice() const {
    if (clock_.now() - connected_ > word_timeout)
        return tr_later("No ZooKeeper server accepts a session, so the tree may be out of date.");
    if (is_tree_denied_)
        return tr_later("The ensemble rejects a recursive watch on /, so the tree is not updated.");
    if (is_tree_cut_)
        return tr_later("The tree has more than 20,000 znodes; the rest is left out.");
    if (denied_words_.empty()) return {};
    return tr_later(
        "Sessions or watches are incomplete: set 4lw.commands.whitelist=srvr,cons,dump,wchc in "
        "zoo.cfg.");
}

ThreadedSource::Piece EnsembleSource::read() {
    if (!client_ || client_->state() == zookeeper::SessionState::expired) open_session();
    if (unanswered_count_ == 0 && clock_.now() >= next_sample_) send_words();
    node_.run_until([] { return false; }, piece_interval);
    if (client_->state() == zookeeper::SessionState::connected) connected_ = clock_.now();
    const std::string controller = ensemble_.chroot + "/controller";
    if (!reading_.contains(controller) && !reading_.contains(controller + "_epoch"))
        observer_.see_controller();
    for (const trace::Event& event : observer_.take())
        writer_.add(event);
    writer_.flush();
    return {.bytes = sink_.take(), .problem = notice()};
}

}  // namespace

Expected<std::unique_ptr<Source>, InputError> attach_to_ensemble(const std::string& servers) {
    auto ensemble = zookeeper::parse_ensemble(servers);
    if (ensemble)
        return std::unique_ptr<Source>(std::make_unique<EnsembleSource>(*ensemble, servers));
    InputError error = ensemble.error();
    error.where = "--attach";
    return Unexpected{std::move(error)};
}

}  // namespace glasslog::gui
