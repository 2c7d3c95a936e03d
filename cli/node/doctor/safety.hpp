#pragma once

// The rules of `glasslog doctor` that say where a node or its topics are weaker than the defaults.
// A node logs those about its settings when it starts. No I/O.

#include "cli/node/doctor/checks.hpp"
#include "core/metadata/image/image.hpp"

namespace glasslog::cli {

// Says what a power loss can take.
void diagnose_durability(const broker::Config& config, Diagnoses& out);

// Names the other settings in the file with which a failure loses more than by default.
void diagnose_weak_settings(const broker::Config& config, Diagnoses& out);

// Names the topics that have fewer replicas than a new one would get, need fewer in sync,
// allow unclean elections, or are not synced because of a setting that was made at run time.
void diagnose_topics(const metadata::Image& image, const broker::Config& config, Diagnoses& out);

}  // namespace glasslog::cli
