#pragma once

// What the cards of a lesson say. They use only words that the lesson has explained.

#include "gui/stage/layout/drawing/trays.hpp"
#include "gui/stage/layout/plan/plan.hpp"

namespace glasslog::gui::staging::story {

// What a lesson shows, and in which language.
struct Script {
    bool has_replicas() const {
        return view.layer != Layer::records || model.draws(StageDetail::replicas);
    }

    // True if several brokers have a single partition, so that each card stands for one replica.
    bool has_one_log_each() const {
        return model.brokers.size() > 1 && model.topics.size() == 1 &&
               model.topics.front().partitions.size() == 1;
    }

    Sketcher sketcher(int pixels) const { return {model, tr, pixels}; }

    std::string name_of(const std::string& name) const { return model.cast.name_of(name, tr); }

    const StageModel& model;
    const StageView& view;
    const Translator& tr;
};

struct Portrait {
    const StageNode* node = nullptr;
    Icon icon = Icon::server;
    Phrase kind = {};
    std::vector<Caption> states = {};
    std::vector<Tray> trays = {};
};

Portrait portrait_of(const Script& script, const StageProducer& producer);
Portrait portrait_of(const Script& script, const StageGroup& group, const StageConsumer& consumer);
Portrait portrait_of(const Script& script, const BrokerPlan& card);

// Returns "leader", "follower" or what is special about a replica, once replicas are drawn.
Caption role_caption(const Script& script, const StageBroker& broker, const RowPlan& row);

}  // namespace glasslog::gui::staging::story
