#pragma once

// The annotators. Each has a source file of its own in this folder.

#include "gui/stage/details/annotator.hpp"

namespace glasslog::gui::pace {

std::unique_ptr<Annotator> make_hashes();
std::unique_ptr<Annotator> make_progress();
std::unique_ptr<Annotator> make_segments();
std::unique_ptr<Annotator> make_disk();
std::unique_ptr<Annotator> make_handover();
std::unique_ptr<Annotator> make_watermark();
std::unique_ptr<Annotator> make_sequences();
std::unique_ptr<Annotator> make_store();
std::unique_ptr<Annotator> make_transactions();
std::unique_ptr<Annotator> make_locks();
std::unique_ptr<Annotator> make_tables();
std::unique_ptr<Annotator> make_schemas();
std::unique_ptr<Annotator> make_wire();
std::unique_ptr<Annotator> make_access();
std::unique_ptr<Annotator> make_quorum();
std::unique_ptr<Annotator> make_zookeeper();
}  // namespace glasslog::gui::pace
