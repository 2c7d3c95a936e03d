#pragma once

// Each subject of the course has an Annotator, which follows its events and describes them in the
// forms of gui/stage/model/annotations.hpp.

#include "gui/stage/pace/facts/fold.hpp"

#include <memory>
#include <vector>

namespace glasslog::gui::pace {

// It sees events from the start of the run, because a lesson can draw a detail at any stop. Its
// memory must be bounded, however long the run is.
class Annotator {
public:
    virtual ~Annotator() = default;

    // By default it takes no events, because the facts have all that it needs.
    virtual bool takes(trace::EventKind /*kind*/) const { return false; }

    // Events come in the order of the trace, each after the tiles before it have landed. Returns
    // true if annotate() may now have another result.
    virtual bool see(const Facts& /*facts*/, Origin /*at*/, const trace::AnyKind& /*kind*/) {
        return false;
    }

    // Adds the details that the model draws to it. The rest of the model is complete.
    virtual void annotate(const Facts& facts, StageModel& model) const = 0;
};

// Passes each event of these kinds to the matching `bool Self::on(facts, at, k)`.
template <typename Self, typename... Kinds>
class AnnotatorOf : public Annotator {
public:
    bool takes(trace::EventKind kind) const final { return KindSet<Kinds...>::contains(kind); }

    bool see(const Facts& facts, Origin at, const trace::AnyKind& kind) final {
        Self& self = static_cast<Self&>(*this);
        bool has_changed = false;
        KindSet<Kinds...>::visit(kind, [&](const auto& k) { has_changed = self.on(facts, at, k); });
        return has_changed;
    }

private:
    friend Self;  // The cast in see() is valid for no other class.
    AnnotatorOf() = default;
};

// Returns the annotators of these details.
std::vector<std::unique_ptr<Annotator>> annotators_of(const StageDetails& details);

}  // namespace glasslog::gui::pace
