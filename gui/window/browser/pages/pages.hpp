#pragma once

// The tabs of the cluster browser. The caller gives each of them a parent.

#include "gui/window/browser/page.hpp"

namespace glasslog::gui::browser {

// What the list of topics does to other tabs.
struct TopicLinks {
    std::function<void(const QString&)> select;
    std::function<void()> show_messages;
};

Page* make_topics_page(const ClusterAccess& access, const TopicLinks& links);
Page* make_messages_page(const ClusterAccess& access, const QString& registry);
Page* make_send_page(const ClusterAccess& access);
Page* make_groups_page(const ClusterAccess& access);
Page* make_brokers_page(const ClusterAccess& access);
Page* make_acls_page(const ClusterAccess& access);

}  // namespace glasslog::gui::browser
