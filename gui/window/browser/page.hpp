#pragma once

// The base of the tabs, and the widgets that several of them use.

#include "gui/window/browser/formats.hpp"
#include "gui/window/browser/table.hpp"
#include "gui/window/browser/worker.hpp"

#include <QBoxLayout>
#include <QComboBox>
#include <QDeadlineTimer>
#include <QDialog>
#include <QElapsedTimer>
#include <QFormLayout>
#include <QLabel>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QPushButton>

#include <deque>
#include <map>

namespace glasslog::gui::browser {

class TopicChoice;

// A tab: repeats its reading every two seconds while it is visible, and runs the actions of the
// user in between. The outcome of an action and the problem of a reading are at its bottom.
class Page : public QWidget {
public:
    explicit Page(const ClusterAccess& access);

    // The user has selected this topic in another tab.
    virtual void select_topic(const QString&) {}

    // Repeats the reading as soon as possible.
    void refresh() { next_reading_ = QDeadlineTimer(0); }

    const ClusterLock& lock() const { return lock_; }

    // Runs `action` after the earlier actions, and interrupts a reading for it.
    void act(Job action);

    // Ends the running action, and drops the waiting ones. True if there were any of these.
    bool cancel_actions();

    // Replaces the outcome of the last action.
    void announce(const QString& outcome);

    // `failure` is the beginning of a sentence: "Cannot …".
    struct Outcomes {
        QString success;
        QString failure;
    };

    // A reply that announces the result.
    Reply outcome_of(const Result<void>& result, const Outcomes& outcomes);

protected:
    // A job that reads what the page shows now.
    virtual Job reading() = 0;

    // A reading that keeps the topics of `choice` up to date.
    Job topic_listing(TopicChoice& choice);

    // A reply of a reading that has failed. What the page shows stays.
    Reply failed_reading(const client::ClientError& error);

    // The reply of a reading calls it. `error` says why a part is missing, and `note` names a limit
    // that was hit.
    void show_problem(const std::optional<client::ClientError>& error, const QString& note = {});

    QVBoxLayout& body() { return *body_; }

    void showEvent(QShowEvent* event) override;
    void timerEvent(QTimerEvent* event) override;

private:
    void start_ticking();

    ClusterLock lock_;
    QVBoxLayout* body_;
    QLabel* outcome_;
    QLabel* problem_;
    std::deque<Job> actions_;
    QDeadlineTimer next_reading_{0};
    QElapsedTimer reading_time_;  // invalid unless a reading runs
    int timer_ = 0;
    Worker worker_;
};

// A question with fields, which comes before each change of the cluster. It does not block, and
// keeps its input for the next time.
class Form final : public QDialog {
public:
    Form(const QString& title, Page* page);

    // The name is both label and accessible name.
    void add_field(const QString& name, QWidget* field);

    // The button closes the form, then calls `action`. Enter presses Cancel unless another button
    // is made the default.
    QPushButton* add_button(const QString& text, std::function<void()> action);

    // Shows the form with a sentence above its fields. While the cluster is locked, the page says
    // so instead.
    void ask(const QString& question);

private:
    Page* page_;
    QLabel* question_;
    QFormLayout* fields_;
    QHBoxLayout* buttons_;
};

// The number of partitions of each topic; at most rows_max topics.
using PartitionCounts = std::map<QString, int>;

// Two lists, for a topic and one of its partitions.
class TopicChoice final : public QWidget {
public:
    // `any_partition` is the text for no particular partition.
    explicit TopicChoice(const QString& any_partition);

    void set_topics(PartitionCounts topics);

    // Also for a topic that is not in the list yet.
    void select(const QString& topic);

    QString topic() const { return topics_->currentText(); }

    std::optional<PartitionIndex> partition() const;

    // Called when topic() or partition() has changed.
    std::function<void()> on_change;

private:
    void list_partitions();

    QComboBox* topics_;
    QComboBox* partitions_;
    PartitionCounts counts_;
};

// Plain text that wraps and can be selected.
QLabel* make_sentence(const QString& name);

// The name is the placeholder and the accessible name.
QLineEdit* make_filter(const QString& name);

// In this editor, Tab moves the focus.
QPlainTextEdit* make_editor(const QString& name);

// Adds a field after a label; the name is also its accessible name.
void add_labelled(QBoxLayout& row, const QString& name, QWidget* field, int stretch = 0);

// The lines "name=value" of a text, without empty ones; or a sentence about the first other line.
Expected<std::vector<std::pair<std::string, std::string>>, QString> parse_pairs(
    const QString& text);

// A sentence if `count` exceeds rows_max; else empty.
QString limit_note(std::size_t count);

}  // namespace glasslog::gui::browser
