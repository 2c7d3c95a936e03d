#pragma once

// Publisher: sends every committed image to its subscribers, on their reactors, and writes the
// changes to the trace.

#include "core/base/unique_function.hpp"
#include "core/metadata/image/image.hpp"
#include "core/runtime/runtime.hpp"

#include <memory>
#include <vector>

namespace glasslog::metadata {

// Receives committed images in order. It can miss some: while the mailbox of its reactor is full,
// only the newest is kept.
using MetadataFeed = UniqueFunction<void(ImagePtr)>;

class Publisher {
public:
    explicit Publisher(const runtime::Runtime& runtime);

    // `feed` runs on `reactor`, first with the current image. Retries while the mailbox of that
    // reactor is full.
    void subscribe(ReactorId reactor, MetadataFeed feed);

    // Sets the cluster id of all later images.
    void set_cluster_id(std::string id) { cluster_id_ = std::move(id); }

    // is_traced: the changes are already in the trace of an earlier incarnation.
    void publish(Image image, bool is_traced);

    // The last published image; never null.
    const ImagePtr& image() const { return image_; }

private:
    struct Subscriber {
        ReactorId reactor;
        // Called only on `reactor`. Shared with the messages in flight to that reactor.
        std::shared_ptr<MetadataFeed> feed;
        ImagePtr due;  // null if it has the newest
        runtime::Timer retry;
    };

    void deliver(Subscriber& subscriber);

    const runtime::Runtime& runtime_;
    std::string cluster_id_;
    ImagePtr image_;
    std::vector<std::unique_ptr<Subscriber>> subscribers_;
};

}  // namespace glasslog::metadata
