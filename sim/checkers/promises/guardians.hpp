#pragma once

// The guardians of a partition are the brokers that Kafka trusts to have all its committed records:
// the in-sync and the eligible replicas. Committed records are safe while one guardian keeps its
// data. Source: KIP-966.

#include "core/metadata/image/image.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The change of one partition between two images of the metadata.
struct PartitionChange {
    const metadata::Image& image_before;
    const metadata::Image& image_after;
    const std::string& topic;
    const metadata::PartitionState& before;
    const metadata::PartitionState& after;

    // The image from which a node has computed `image_after`, or nullptr. It can be older than
    // `image_before`. Both share the brokers that no record in between has changed.
    const metadata::Image* ancestor = nullptr;
};

// True if an in-sync replica could have been elected throughout the change. No setting and no
// operator allows an unclean election then.
bool has_steady_candidate(const PartitionChange& change);

// True if the change has several steps, and ends with the winner of an unclean election (KIP-704).
// That winner can have left the ISR in one of the steps.
bool hides_unclean_election(const PartitionChange& change);

// Returns the guardians after the change. They include a replica that the controller should have
// kept eligible, so that a controller which forgets one cannot excuse the loss that follows.
std::vector<NodeId> next_guardians(const std::vector<NodeId>& guardians,
                                   const PartitionChange& change);

// Returns min.insync.replicas as far as the metadata has it, but at most the number of replicas.
std::int64_t min_isr_in(const metadata::Image& image,
                        const std::string& topic,
                        const metadata::PartitionState& state);

// True if the broker has registered again, or was unregistered.
bool has_new_registration(const metadata::Image& before, const metadata::Image& after, NodeId node);

// True if any setting differs.
bool has_new_settings(const metadata::Image& before, const metadata::Image& after);

}  // namespace glasslog::sim
