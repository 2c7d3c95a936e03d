#pragma once

// Service: the driver of the metadata controller, on reactor 0. On every node it folds the
// committed records of the quorum into images. On the active controller it also runs the
// Controller, in a shard on the metadata log (core/shard). docs/explanation/controller.md.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/internal.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/controller/decision_batches.hpp"
#include "core/metadata/controller/requests.hpp"
#include "core/metadata/controller/step_observer.hpp"
#include "core/metadata/driver/publisher.hpp"
#include "core/metadata/image/image.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/log_directory.hpp"

#include <memory>
#include <string>

namespace glasslog::metadata {

struct ServiceOptions {
    ControllerOptions controller;
    raft::QuorumOptions quorum;
    BatchLimits batch;  // larger decisions become transactions; those of users are rejected
    std::int64_t snapshot_after_bytes =
        settings::metadata_log_max_bytes_between_snapshots.default_value;
    // A snapshot is due after this time if records were committed since the last one; 0 means
    // never.
    Duration snapshot_after = settings::metadata_log_max_snapshot_interval.default_value;
    Duration snapshot_delay_max = settings::glasslog_snapshot_delay_max.default_value;
    std::size_t waiting_requests_max = 10'000;  // further requests get REQUEST_TIMED_OUT
    StepObserver on_step = {};                  // for the simulator
    FoldObserver on_fold = {};                  // for the simulator
};

template <typename Answered>
using Answer = UniqueFunction<void(Answered)>;

// Adds the version, or the random numbers, that the decision needs to a request.
Request request_of(runtime::Random&, protocol::CreateTopicsRequest body, protocol::Version);
Request request_of(runtime::Random&, protocol::DeleteTopicsRequest body, protocol::Version);
Request request_of(runtime::Random&, protocol::CreatePartitionsRequest body, protocol::Version);
Request request_of(runtime::Random&,
                   protocol::IncrementalAlterConfigsRequest body,
                   protocol::Version);
Request request_of(runtime::Random&, protocol::UpdateFeaturesRequest body, protocol::Version);

template <typename Body>
Request request_of(runtime::Random& /*random*/, Body body, protocol::Version /*version*/) {
    return typename Wrapped<Body>::Type{std::move(body)};
}

class Service {
public:
    // directory: already open.
    Service(const runtime::Runtime& runtime,
            storage::LogDirectory& directory,
            ServiceOptions options);
    ~Service();

    Service(const Service&) = delete;
    Service& operator=(const Service&) = delete;

    // Opens the log and joins the quorum. Images are published when their records are known to be
    // committed; immediately if this node is the only voter. An empty log begins with the records
    // of the directory's bootstrap file, or with the feature levels of this build. Called once.
    void start(UniqueFunction<void(Expected<void, IoError>)> done);

    // Resigns, finishes pending writes and closes the log. Later requests are not answered. Can be
    // called before start() has completed. is_clean: the log was open and closed without error.
    void stop(UniqueFunction<void(bool is_clean)> done);

    // `report` is called once if the log has failed. No image is published and no change is
    // acknowledged afterwards, and the node should stop.
    void on_failure(UniqueFunction<void(IoError)> report);

    // `report` is called when this node is notified of a new active controller.
    void on_controller_change(UniqueFunction<void()> report);

    // The last committed image; never null.
    ImagePtr image() const;

    // `feed` runs on `reactor`, first with the current image. Retries while the mailbox of that
    // reactor is full.
    void subscribe(ReactorId reactor, MetadataFeed feed);

    // True if this node is the active controller.
    bool is_active() const;

    // True once image() has all records below a high watermark that this node has learned from a
    // leader since its start, or has reached as the leader. Until then, the image can be older than
    // one that the node had before its restart.
    bool has_caught_up() const;

    raft::ReplicatedLog& log();

    // Decides the request, and responds when the records are committed. NOT_CONTROLLER if this node
    // is not the active controller. RECORD_LIST_TOO_LARGE, without effect, if a request of a user
    // needs more bytes than a batch can have.
    void ask(Request request, Answer<Response> done);

    // Calls ask() with the types of the protocol: handle<CreateTopicsResponse>(body, version,
    // done).
    template <typename Answered, typename Body>
    void handle(Body body, protocol::Version version, Answer<Answered> done) {
        ask(request_of(random_, std::move(body), version),
            [done = std::move(done)](Response response) mutable {
                done(std::get<Answered>(std::move(response)));
            });
    }

private:
    class Core;
    runtime::Random& random_;
    std::unique_ptr<Core> core_;
};

}  // namespace glasslog::metadata
