// The widgets of the cluster browser against a real broker process.

#include "gui/window/browser/cluster_browser.hpp"

#include "gui/window/browser/formats.hpp"
#include "gui/window/browser/table.hpp"
#include "gui/window/browser/worker.hpp"
#include "tests/gui/window/browser/broker_process.hpp"

#include <QApplication>
#include <QCheckBox>
#include <QComboBox>
#include <QDateTimeEdit>
#include <QDialog>
#include <QElapsedTimer>
#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QPlainTextEdit>
#include <QPushButton>
#include <QSpinBox>
#include <QTabWidget>
#include <gmock/gmock.h>

#include <csignal>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;

// The given columns of all rows: "a b;c d;".
std::string cells_of(const QTableView& table, std::initializer_list<int> columns) {
    QString out;
    const QAbstractItemModel& model = *table.model();
    for (int row = 0; row < model.rowCount(); ++row) {
        QStringList cells;
        for (const int column : columns)
            cells << model.index(row, column).data().toString();
        out += cells.join(' ') + ';';
    }
    return out.toStdString();
}

// "m0" to "m<count - 1>", one in each line.
QByteArray numbered_lines(int count) {
    QByteArray lines;
    for (int i = 0; i < count; ++i)
        lines += 'm' + QByteArray::number(i) + '\n';
    return lines;
}

// Finds widgets as a screen reader does: the visible one with that name.
class ClusterBrowserTest : public ::testing::Test {
protected:
    explicit ClusterBrowserTest(BrokerProcess::Listeners listeners = {}) : broker_(listeners) {
        lock_.set_locked(false);
    }

    void open(const QString& tab) {
        if (!browser_) {
            ClusterAccess access = broker_.access();
            access.lock = lock_;
            browser_.emplace(access);
        }
        browser_->show();
        for (QTabWidget* const tabs : browser_->findChildren<QTabWidget*>()) {
            for (int i = 0; i < tabs->count(); ++i) {
                if (tabs->isVisible() && tabs->tabText(i) == tab) return tabs->setCurrentIndex(i);
            }
        }
        FAIL() << tab.toStdString();
    }

    template <typename Widget>
    Widget& named(const QString& name) {
        const auto all = browser_->findChildren<Widget*>();
        const auto found = std::ranges::find_if(all, [&](const Widget* one) {
            return one->isVisible() &&
                   (one->accessibleName() == name || one->property("text") == name);
        });
        CHECK(found != all.end());
        return **found;
    }

    void click(const QString& button) { named<QPushButton>(button).click(); }

    void choose(const QString& list, const QString& item) {
        QComboBox& box = named<QComboBox>(list);
        ASSERT_TRUE(eventually([&] { return box.findText(item) >= 0; }));
        box.setCurrentText(item);
    }

    ::testing::AssertionResult shows(const QString& table,
                                     std::initializer_list<int> columns,
                                     const std::string& cells) {
        const auto now = [&] { return cells_of(named<QTableView>(table), columns); };
        if (eventually([&] { return now() == cells; })) return ::testing::AssertionSuccess();
        return ::testing::AssertionFailure() << now() << " " << sentences();
    }

    ::testing::AssertionResult reports(const std::string& part) {
        if (eventually([&] { return sentences().find(part) != std::string::npos; }))
            return ::testing::AssertionSuccess();
        return ::testing::AssertionFailure() << sentences();
    }

    std::string sentences() const {
        QString out;
        for (const QLabel* const label : browser_->findChildren<QLabel*>())
            out += label->isVisible() ? label->text() + '\n' : QString();
        return out.toStdString();
    }

    // Two partitions, the first one with the messages m0, m1, …
    void create_orders(int message_count) {
        broker_.run("topic create orders --partitions 2");
        broker_.run("produce orders --partition 0", numbered_lines(message_count));
    }

    // A record with schema 1, and one that is cut short. Returns the URL of the registry.
    QString create_avro_orders() {
        const QString url = broker_.start_registry();
        create_orders(0);
        broker_.run("produce orders --partition 0 --schema-registry " + url +
                        " --value-schema " GLASSLOG_SOURCE_DIR "/tests/golden/schemas/payment.avsc",
                    R"({"id":4711,"payer":"Ana"})");
        broker_.run("produce orders --partition 0", QByteArray::fromHex("000000000102"));
        return url;
    }

    void signal_broker(int signal) {
        ASSERT_EQ(::kill(pid_t(broker_.process().processId()), signal), 0);
    }

    BrokerProcess broker_;
    ClusterLock lock_;
    std::optional<ClusterBrowser> browser_;
};

TEST_F(ClusterBrowserTest, ListsTopicsAndThePartitionsOfTheSelectedOne) {
    create_orders(3);
    broker_.run("topic create audit --partitions 1");
    open("Topics");
    ASSERT_TRUE(shows("Topics", {0, 1, 2, 3, 4}, "audit 1 1 0 0;orders 2 1 0 3;"));

    named<QLineEdit>("Filter topics").setText("ORD");

    EXPECT_TRUE(shows("Topics", {0}, "orders;"));
    EXPECT_TRUE(shows("Partitions", {0, 1, 2, 3, 4, 5, 6}, "0 1 1 1 1 0 3;1 1 1 1 1 0 0;"));
}

TEST_F(ClusterBrowserTest, CreatesATopicAndExplainsARejection) {
    open("Topics");
    click("New topic…");
    named<QLineEdit>("Name").setText("fresh");
    named<QSpinBox>("Partitions").setValue(3);
    named<QSpinBox>("Replicas").setValue(2);
    named<QPlainTextEdit>("Settings").setPlainText("retention.ms = 7777\n");
    click("Create");
    ASSERT_TRUE(reports("choose fewer replicas"));

    click("New topic…");
    named<QSpinBox>("Replicas").setValue(1);
    click("Create");

    EXPECT_TRUE(shows("Topics", {0, 1}, "fresh 3;"));
    EXPECT_THAT(broker_.run("config describe --topic fresh"), HasSubstr("7777"));
}

TEST_F(ClusterBrowserTest, DeletesATopicOnlyAfterTheConfirmation) {
    create_orders(1);
    open("Topics");
    ASSERT_TRUE(shows("Topics", {0}, "orders;"));
    click("Delete…");
    ASSERT_TRUE(reports("Delete topic orders and all its messages?"));
    ASSERT_TRUE(named<QPushButton>("Cancel").isDefault());
    ASSERT_THAT(broker_.run("topic list"), HasSubstr("orders"));

    click("Delete");

    EXPECT_TRUE(shows("Topics", {0}, ""));
    EXPECT_TRUE(reports("Topic orders was deleted."));
}

TEST_F(ClusterBrowserTest, ChangesAndResetsASettingOfATopic) {
    create_orders(1);
    open("Topics");
    open("Settings");
    named<QLineEdit>("Filter settings").setText("segment.jitter.ms");
    ASSERT_TRUE(shows("Settings", {1, 2}, "0 default;"));

    click("Change…");
    named<QLineEdit>("New value").setText("5");
    click("Change");
    EXPECT_TRUE(shows("Settings", {1, 2}, "5 set for this topic;"));

    click("Change…");
    click("Reset to default");
    EXPECT_TRUE(shows("Settings", {1, 2}, "0 default;"));
}

TEST_F(ClusterBrowserTest, NoTabChangesALockedCluster) {
    const auto refuses = [this](const QString& button) {
        ASSERT_TRUE(eventually([&] { return named<QPushButton>(button).isEnabled(); }));
        click(button);
        EXPECT_EQ(QApplication::activeModalWidget(), nullptr) << qPrintable(button);
        EXPECT_THAT(sentences(), HasSubstr("read-only. Unlock it")) << qPrintable(button);
    };
    create_orders(1);
    broker_.run("group reset billing --topic orders --to-latest --execute");
    lock_.set_locked(true);

    open("Topics");
    refuses("New topic…");
    refuses("Delete…");
    open("Settings");
    refuses("Change…");
    open("Send a message");
    refuses("Send");
    open("Consumer groups");
    refuses("Reset offsets…");
}

TEST_F(ClusterBrowserTest, ListsBrokersWithTheirSettings) {
    create_orders(1);

    open("Brokers");
    named<QLineEdit>("Filter settings").setText("offsets.topic.num");

    EXPECT_TRUE(shows("Brokers", {0, 1, 3, 4}, "1 " + broker_.endpoint().text() + " 2 2;"));
    EXPECT_TRUE(shows("Settings", {0, 1}, "offsets.topic.num.partitions 50;"));
}

TEST_F(ClusterBrowserTest, ReadsFromEachKindOfStart) {
    create_orders(50);
    open("Messages");
    named<QSpinBox>("Limit").setValue(2);
    EXPECT_TRUE(shows("Messages", {1, 4}, "49 m49;48 m48;"));

    choose("From", "oldest");
    EXPECT_TRUE(shows("Messages", {4}, "m0;m1;"));

    choose("From", "offset");
    named<QLineEdit>("Offset").setText("20");
    click("Read");
    EXPECT_TRUE(shows("Messages", {4}, "m20;m21;"));

    choose("From", "time");
    EXPECT_TRUE(shows("Messages", {4}, "m0;m1;"));
    named<QDateTimeEdit>("Timestamp").setDateTime(QDateTime::currentDateTime().addDays(1));
    click("Read");
    EXPECT_TRUE(reports("All messages are shown: 0."));
}

TEST_F(ClusterBrowserTest, MergesPartitionsByTime) {
    create_orders(2);
    broker_.run("produce orders --partition 1", "later\n");
    broker_.run("produce orders --partition 0", "last\n");

    open("Messages");
    EXPECT_TRUE(shows("Messages", {0, 4}, "0 last;1 later;0 m1;0 m0;"));

    choose("Partition", "1");
    EXPECT_TRUE(shows("Messages", {4}, "later;"));
}

TEST_F(ClusterBrowserTest, TheKeysOfAnEarlierTopicLeaveNoWideColumn) {
    create_orders(1);
    broker_.run("topic create journal");
    broker_.run("produce journal --key-separator :", QByteArray(60, 'k') + ":entry\n");
    open("Messages");
    ASSERT_TRUE(shows("Messages", {4}, "entry;"));
    const int wide = named<QTableView>("Messages").columnWidth(3);

    choose("Topic", "orders");

    ASSERT_TRUE(shows("Messages", {4}, "m0;"));
    EXPECT_LT(named<QTableView>("Messages").columnWidth(3), wide / 2);
}

TEST_F(ClusterBrowserTest, SearchesEveryMessageOnce) {
    create_orders(20'000);
    open("Messages");

    named<QLineEdit>("Search in keys, values and headers").setText("M9999");

    EXPECT_TRUE(shows("Messages", {1}, "9999;"));
    EXPECT_TRUE(reports("Matches: 1. All messages were searched: 20000."));
}

TEST_F(ClusterBrowserTest, SendsAMessageAndShowsItAsPlainText) {
    create_orders(0);
    open("Send a message");
    choose("Partition", "1");
    named<QLineEdit>("Key").setText("<b>k</b>");
    named<QPlainTextEdit>("Value").setPlainText(R"({"id":7})");
    named<QPlainTextEdit>("Headers").setPlainText("source=a=" + QString(400, 'b'));

    click("Send");
    ASSERT_TRUE(reports("Write this record to topic orders?"));
    click("Write it");

    ASSERT_TRUE(reports("The message is in orders-1 at offset 0."));
    open("Messages");
    ASSERT_TRUE(shows("Messages", {0, 3}, "1 <b>k</b>;"));
    EXPECT_EQ(named<QPlainTextEdit>("Selected message").toPlainText().toStdString(),
              "Key (8 bytes): <b>k</b>\nHeader source: a=" + std::string(400, 'b') +
                  "\nValue (8 bytes):\n{\n  \"id\": 7\n}");
}

TEST_F(ClusterBrowserTest, ShowsOnlyTheBeginningOfALargeValue) {
    create_orders(0);
    broker_.run("produce orders", QByteArray(900'000, 'x') + '\n');

    open("Messages");

    ASSERT_TRUE(reports("All messages are shown: 1."));
    const QString text = named<QPlainTextEdit>("Selected message").toPlainText();
    EXPECT_TRUE(text.contains("the first 65536 of 900000 bytes"));
    EXPECT_LT(text.size(), 66'000);
}

TEST_F(ClusterBrowserTest, ShowsSchemaIdsAndDecodesWhenARegistryIsEntered) {
    const QString url = create_avro_orders();
    open("Messages");
    choose("From", "oldest");
    ASSERT_TRUE(reports("enter the URL of the schema registry"));
    ASSERT_TRUE(shows("Messages",
                      {4},
                      "[schema 1] 00 00 00 00 01 ce 49 06 41 6e 61;[schema 1] 00 00 00 00 01 02;"));

    named<QLineEdit>("Schema registry").setText(url);
    click("Read");

    EXPECT_TRUE(shows("Messages",
                      {4},
                      R"([schema 1] {"id":4711,"payer":"Ana"};✕ [schema 1] 00 00 00 00 01 02;)"));
    const QPlainTextEdit& details = named<QPlainTextEdit>("Selected message");
    EXPECT_EQ(details.toPlainText().toStdString(),
              "Key: (null)\nValue (Avro schema 1, 11 bytes):\n{\n  \"id\": 4711,\n  \"payer\": "
              "\"Ana\"\n}");
    named<QTableView>("Messages").selectRow(1);
    EXPECT_THAT(details.toPlainText().toStdString(),
                HasSubstr("Cannot decode: it ends in the middle of a value"));
}

TEST_F(ClusterBrowserTest, SearchesInDecodedValues) {
    browser_.emplace(broker_.access(), create_avro_orders().toStdString());
    open("Messages");

    named<QLineEdit>("Search in keys, values and headers").setText("4711");

    EXPECT_TRUE(reports("Matches: 1. All messages were searched: 2."));
}

TEST_F(ClusterBrowserTest, ListsMessagesWhenTheRegistryFails) {
    browser_.emplace(broker_.access(), create_avro_orders().toStdString() + "/elsewhere");

    open("Messages");

    EXPECT_TRUE(reports("Cannot decode: unexpected response from the schema registry"));
    EXPECT_TRUE(shows("Messages", {1}, "1;0;"));
}

// The registry accepts the connection and never responds; its timeout is 5 s.
TEST_F(ClusterBrowserTest, StopsWhileTheRegistryHangs) {
    browser_.emplace(broker_.access(), create_avro_orders().toStdString() + "/silent");
    open("Messages");
    ASSERT_TRUE(eventually([&] { return broker_.registry().canReadLine(); }));

    click("Stop");

    EXPECT_TRUE(reports("Stopped."));
    EXPECT_THAT(sentences(), ::testing::Not(HasSubstr("Cannot decode")));
}

TEST_F(ClusterBrowserTest, TheLagOfAGroupIsRefreshed) {
    create_orders(3);
    broker_.run("group reset billing --topic orders --to-earliest --execute");
    open("Consumer groups");
    ASSERT_TRUE(shows("Consumer groups", {0, 1, 2, 3, 6}, "billing Empty 0 3 orders;"));

    broker_.run("produce orders --partition 1", "one more\n");

    EXPECT_TRUE(shows("Offsets and lag", {1, 2, 3, 4}, "0 0 3 3;1 0 1 1;"));
}

TEST_F(ClusterBrowserTest, ExplainsThatTheBrokerIsDown) {
    broker_.process().kill();
    ASSERT_TRUE(broker_.process().waitForFinished());

    open("Topics");

    EXPECT_TRUE(reports("Cannot read the cluster: connection failed"));
    EXPECT_TRUE(reports("Check that the broker runs"));
}

// A request times out after 5 s.
TEST_F(ClusterBrowserTest, StopsAndClosesWhileTheBrokerHangs) {
    create_orders(1);
    open("Messages");
    ASSERT_TRUE(shows("Messages", {4}, "m0;"));
    signal_broker(SIGSTOP);
    const auto let_requests_begin = [] {
        const QDeadlineTimer soon(150);
        return eventually([&] { return soon.hasExpired(); });
    };
    QElapsedTimer timer;
    timer.start();

    click("Read");
    let_requests_begin();
    click("Stop");
    EXPECT_TRUE(reports("Stopped."));
    open("Brokers");
    let_requests_begin();
    browser_.reset();

    EXPECT_LT(timer.elapsed(), 4000);
}

TEST_F(ClusterBrowserTest, EveryControlHasANameAndFitsASmallDock) {
    open("ACLs");

    for (const QWidget* const widget : browser_->findChildren<QWidget*>()) {
        const bool is_part = widget->parentWidget()->inherits("QAbstractSpinBox") ||
                             widget->window()->windowType() == Qt::Popup ||
                             widget->inherits("QToolButton") ||
                             widget->inherits("QTableCornerButton");
        if ((widget->focusPolicy() & Qt::TabFocus) == 0 || widget->focusProxy() || is_part)
            continue;
        const bool has_text = widget->inherits("QAbstractButton") && widget->property("text") != "";
        EXPECT_TRUE(has_text || !widget->accessibleName().isEmpty())
            << widget->metaObject()->className();
    }
    EXPECT_LE(browser_->minimumSizeHint().width(), 700);
    EXPECT_LE(browser_->minimumSizeHint().height(), 450);
}

TEST_F(ClusterBrowserTest, PlainKeysAreNotShortcutsOfTheWindow) {
    open("Topics");
    const auto is_kept = [this](Qt::Key key, Qt::KeyboardModifiers modifiers) {
        QKeyEvent question(QEvent::ShortcutOverride, key, modifiers);
        question.ignore();
        QApplication::sendEvent(&named<QTableView>("Topics"), &question);
        return question.isAccepted();
    };

    EXPECT_TRUE(is_kept(Qt::Key_Right, Qt::NoModifier));
    EXPECT_TRUE(is_kept(Qt::Key_S, Qt::ControlModifier));
    EXPECT_FALSE(is_kept(Qt::Key_Q, Qt::ControlModifier));
    EXPECT_FALSE(is_kept(Qt::Key_F11, Qt::NoModifier));
}

TEST_F(ClusterBrowserTest, OneTabTellsTheOthersAboutTheBrokers) {
    const ClusterAccess access({{.host = "localhost", .port = broker_.endpoint().port}});
    browser::Worker worker(access);

    worker.start([](browser::Link& link) {
        EXPECT_TRUE(link.refresh());
        return browser::Reply();
    });

    EXPECT_TRUE(eventually([&] { return access.config().bootstrap[0] == broker_.endpoint(); }));
}

TEST_F(ClusterBrowserTest, AnAddressThatIsDownIsSkipped) {
    create_orders(1);
    browser_.emplace(*read_cluster_access("127.0.0.1:1," + broker_.endpoint().text()));

    open("Topics");

    EXPECT_TRUE(shows("Topics", {0}, "orders;"));
}

TEST_F(ClusterBrowserTest, TheLiveTailKeepsTheNewestMessagesUntilItIsStopped) {
    create_orders(2);
    open("Messages");
    named<QSpinBox>("Limit").setValue(3);
    ASSERT_TRUE(shows("Messages", {4}, "m1;m0;"));
    named<QCheckBox>("Live").click();
    ASSERT_TRUE(reports("new messages appear at the top"));

    broker_.run("produce orders --partition 1", "x\ny\n");
    EXPECT_TRUE(shows("Messages", {4}, "y;x;m1;"));

    click("Stop");
    EXPECT_TRUE(reports("Stopped."));
    EXPECT_FALSE(named<QCheckBox>("Live").isChecked());
    EXPECT_TRUE(shows("Messages", {4}, "y;x;m1;"));
}

TEST_F(ClusterBrowserTest, ResetsTheOffsetsOfAGroupToEachKindOfPlace) {
    create_orders(5);
    broker_.run("group reset billing --topic orders --to-latest --execute");
    open("Consumer groups");
    ASSERT_TRUE(shows("Offsets and lag", {2}, "5;0;"));
    const auto reset_to = [this](const QString& place) {
        click("Reset offsets…");
        choose("Reset to", place);
        named<QLineEdit>("Offset").setText("3");
        click("Reset");
    };

    reset_to("earliest");
    EXPECT_TRUE(shows("Offsets and lag", {2}, "0;0;"));
    reset_to("offset");
    EXPECT_TRUE(shows("Offsets and lag", {2}, "3;0;"));
    reset_to("time");  // an hour ago
    EXPECT_TRUE(shows("Offsets and lag", {2}, "0;0;"));
    reset_to("latest");
    EXPECT_TRUE(shows("Offsets and lag", {2}, "5;0;"));
}

TEST_F(ClusterBrowserTest, RefusesToResetAGroupWithMembers) {
    create_orders(1);
    broker_.start("consume orders --group billing --group-protocol consumer --client-id reader");
    open("Consumer groups");
    ASSERT_TRUE(shows("Offsets and lag", {5}, "reader;reader;"));

    click("Reset offsets…");

    EXPECT_TRUE(reports("Stop its consumers first."));
}

class SecureBrowserTest : public ClusterBrowserTest {
protected:
    SecureBrowserTest() : ClusterBrowserTest(BrokerProcess::Listeners::also_secure) {}
};

TEST_F(SecureBrowserTest, ReadsWithALoginWhatTheAclsAllow) {
    create_orders(1);
    broker_.run("acl add --user ana --operation Read --topic orders");
    const ClusterAccess access = broker_.secure_access("right");
    access.lock.set_locked(false);
    browser_.emplace(access);

    open("Messages");
    EXPECT_TRUE(shows("Messages", {4}, "m0;"));

    open("Send a message");
    choose("Topic", "orders");
    click("Send");
    click("Write it");
    EXPECT_TRUE(reports("No ACL allows this to your user"));
}

TEST_F(SecureBrowserTest, SaysWhichSettingIsWrong) {
    const std::pair<ClusterAccess, std::string> cases[] = {
        {broker_.secure_access("wrong"), "Check the mechanism, the user and the password"},
        {broker_.secure_access("right", "stranger.pem"), "ssl.truststore.location"},
        {*read_cluster_access(broker_.secure_address()), "--command-config"}};
    for (const auto& [access, advice] : cases) {
        browser_.emplace(access);

        open("Topics");

        EXPECT_TRUE(reports(advice));
    }
}

TEST(BrowserTableTest, SortsNumbersByKeyboardAndKeepsTheSelection) {
    browser::Table table("numbers", {"n"});
    const auto row = [](int n) { return browser::Row{QString::number(n), {browser::number(n)}}; };
    table.set_rows({row(10), row(9)});
    QKeyEvent press(QEvent::KeyPress, Qt::Key_S, Qt::ControlModifier);

    QApplication::sendEvent(&table, &press);
    table.set_rows({row(100), row(10), row(9)});

    EXPECT_EQ(cells_of(table, {0}), "9;10;100;");
    EXPECT_EQ(table.selected(), "10");
}

TEST(BrowserFormatsTest, ShowsBytesAsJsonTextOrHex) {
    using browser::Format;
    const auto shown = [](std::string_view bytes, Format format) {
        return browser::document_of(as_bytes(bytes), format).toStdString();
    };

    EXPECT_EQ(
        shown(R"({"z":12345678901234567890, "a":[ ],"s":["\"{,"]})", Format::automatic),
        "{\n  \"z\": 12345678901234567890,\n  \"a\": [],\n  \"s\": [\n    \"\\\"{,\"\n  ]\n}");
    EXPECT_EQ(shown("{\"a\":", Format::json), "{\"a\":");
    EXPECT_EQ(shown("{\"a\":1}", Format::text), "{\"a\":1}");
    EXPECT_EQ(shown("ação\n", Format::automatic), "ação\n");
    EXPECT_EQ(shown("a\x1b", Format::text), "a\uFFFD");
    EXPECT_EQ(shown("\xff-", Format::automatic), "0000\tff\t2d" + std::string(15, '\t') + ".-");
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** argv) {
    if (!qEnvironmentVariableIsSet("QT_QPA_PLATFORM")) qputenv("QT_QPA_PLATFORM", "offscreen");
    const QApplication application(argc, argv);
    ::testing::InitGoogleTest(&argc, argv);
    return RUN_ALL_TESTS();
}
