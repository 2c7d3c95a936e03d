#include "gui/window/browser/cluster_browser.hpp"

#include "gui/window/browser/pages/pages.hpp"

#include <QKeyEvent>
#include <QTabBar>
#include <QTabWidget>

namespace glasslog::gui {

ClusterBrowser::ClusterBrowser(const ClusterAccess& access, const std::string& registry) {
    setAccessibleName(QObject::tr("Cluster browser"));
    auto* const tabs = new QTabWidget;
    tabs->setDocumentMode(true);
    tabs->tabBar()->setAccessibleName(QObject::tr("Cluster browser"));
    browser::Page* const messages =
        browser::make_messages_page(access, QString::fromStdString(registry));
    browser::Page* const send = browser::make_send_page(access);
    const browser::TopicLinks links{
        .select =
            [messages, send](const QString& topic) {
                messages->select_topic(topic);
                send->select_topic(topic);
            },
        .show_messages = [tabs, messages] { tabs->setCurrentWidget(messages); }};
    tabs->addTab(browser::make_topics_page(access, links), QObject::tr("Topics"));
    tabs->addTab(messages, QObject::tr("Messages"));
    tabs->addTab(send, QObject::tr("Send a message"));
    tabs->addTab(browser::make_groups_page(access), QObject::tr("Consumer groups"));
    tabs->addTab(browser::make_brokers_page(access), QObject::tr("Brokers"));
    tabs->addTab(browser::make_acls_page(access), QObject::tr("ACLs"));
    if (!registry.empty()) tabs->setCurrentWidget(messages);
    auto* const layout = new QVBoxLayout(this);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->addWidget(tabs);
    setFocusProxy(tabs);
}

// Space, arrows and letters operate the control with the focus, even if the window has shortcuts
// for them. Function keys and combinations with Ctrl or Alt stay with the window.
bool ClusterBrowser::event(QEvent* event) {
    if (event->type() != QEvent::ShortcutOverride) return QWidget::event(event);
    const auto* const key = static_cast<QKeyEvent*>(event);
    const bool is_function = key->key() >= Qt::Key_F1 && key->key() <= Qt::Key_F35;
    const bool is_combined =
        key->modifiers().testAnyFlags(Qt::ControlModifier | Qt::AltModifier | Qt::MetaModifier);
    event->setAccepted(!is_function && !is_combined && key->key() != Qt::Key_Escape);
    return event->isAccepted();
}

}  // namespace glasslog::gui
