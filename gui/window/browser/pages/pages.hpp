#pragma once

// The tabs of the cluster browser. The caller gives each of them a parent.

#include "gui/window/browser/page.hpp"

namespace glasslog::gui::browser {

// What the list of topics does to other tabs.
struct TopicLinks {
    std::function<void(const QString&)> select;
    std::function<void()> show_messages;
};

Page* make_topics_page(const Bootstrap& bootstrap, const TopicLinks& links);
Page* make_messages_page(const Bootstrap& bootstrap, const QString& registry);
Page* make_send_page(const Bootstrap& bootstrap);
Page* make_groups_page(const Bootstrap& bootstrap);
Page* make_brokers_page(const Bootstrap& bootstrap);
Page* make_acls_page(const Bootstrap& bootstrap);

}  // namespace glasslog::gui::browser
