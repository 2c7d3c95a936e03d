// The words for security, and what the lessons do not show.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string secure_text(const std::string& lines, const std::string& settings = "") {
    return "cluster brokers b1 controllers combined group.initial.rebalance.delay.ms=0 " +
           settings +
           "\ntopic orders\nload p produce orders rate 10/s idempotent\nload c consume orders\n" +
           lines + "\nend at 4s\n";
}

struct SecureRun {
    RunReport report;
    std::string notes;
    std::string wire;  // all messages
};

SecureRun run_secure(const std::string& lines, const std::string& settings = "") {
    SecureRun out;
    const auto scenario = parse_scenario(secure_text(lines, settings), "test");
    if (!scenario) {
        ADD_FAILURE() << scenario.error().text();
        return out;
    }
    RunOptions options;
    options.note = [&](Instant, const std::string& en, const std::string&) {
        out.notes += en + "\n";
    };
    sim::Run run(*scenario, 1, std::move(options));
    run.world().tap([&](const Packet&, const Bytes& bytes) { out.wire += as_text(bytes.view()); });
    out.report = run.finish();
    return out;
}

// The broker then has other rules than the scenario.
const std::string own_authorizer =
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer ";

TEST(SecurityParserTest, NamesWhatTheSecurityLineLacks) {
    for (const auto& [lines, error] : std::vector<std::pair<std::string, std::string>>{
             {"at 1s eavesdrop p | b1", "security none"},
             {"security none\nuser ana", "security sasl"},
             {"security tls\nuser ana\nlogin p as ana by plain", "security sasl"},
             {"security sasl\nat 1s expire-certificate b1", "security tls"},
             {"security sasl\nchaos from 1s to 2s { change-acl 1/s } on clients", "sasl acls"},
             {"security sasl\nalways acls-respected", "sasl acls"},
             {"security acls", "tls or sasl"},
             {"security sasl acls\nuser ana\nacl allow anna read topic x", "did you mean"},
             {"security sasl\nuser cluster", "a new user"}}) {
        const auto scenario = parse_scenario(secure_text(lines), "test");

        ASSERT_FALSE(scenario.has_value()) << lines;
        EXPECT_THAT(scenario.error().text(), HasSubstr(error));
    }
}

TEST(SecurityParserTest, PrintsLinesAsTheyWereWrittenAlsoWithAChange) {
    const std::string lines =
        "security tls sasl session 2s acls allow-without-acl\n"
        "user     ana password x\n"
        "login    p as ana by plain password y\n"
        "plaintext c\n"
        "acl      deny * idempotent-write cluster\n"
        "acl      allow ana delete transactional-id pay*\n"
        "acl      allow ANONYMOUS describe-configs group *\n";

    const auto scenario = parse_scenario(secure_text(lines + "change p acks=all"), "test");

    ASSERT_TRUE(scenario.has_value()) << scenario.error().text();
    EXPECT_THAT(print(*scenario), HasSubstr(lines));
}

TEST(SecurityRunTest, OnlyTlsKeepsPasswordsAndRecordsOffTheWire) {
    const std::string rest =
        "\nuser ana password tulip42\nlogin p, c as ana by plain\nexpect consumed(c) > 9";

    const SecureRun open = run_secure("security sasl" + rest);
    const SecureRun hidden = run_secure("security sasl tls" + rest);

    EXPECT_EQ(hidden.report.code, RunCode::holds) << hidden.report.verdict;
    for (const char* const secret : {"tulip42", "p/7 ", "orders"}) {
        EXPECT_NE(open.wire.find(secret), std::string::npos) << secret;
        EXPECT_EQ(hidden.wire.find(secret), std::string::npos) << secret;
    }
}

TEST(SecurityRunTest, AMeddlerForgesRecordsOnlyWithoutTls) {
    const std::string rest = "\nat 2s meddle p | b1 for 500ms\nalways acked-records-kept\n";

    const SecureRun open = run_secure("security none" + rest);
    const SecureRun sealed = run_secure("security tls" + rest + "expect failed(p) == 0");

    EXPECT_THAT(open.report.verdict, HasSubstr("acked-records-kept violated"));
    EXPECT_EQ(sealed.report.code, RunCode::holds) << sealed.report.verdict;
    EXPECT_THAT(sealed.notes, HasSubstr("b1 closes a TLS connection: a message was changed"));
}

TEST(SecurityRunTest, AClientCertificateNamesItsUserUntilItExpires) {
    const SecureRun run = run_secure(R"(security tls acls
user ana
login p as ana
acl allow ana write topic orders
at 2s expire-certificate p
      reset p | b1
at 3s check tls-failures(p) > 0 and logins(p) == 1
      renew-certificate p
always acls-respected
expect logins(p) == 2 and failed(p) == 0 and consumed(c) == 0)");

    EXPECT_EQ(run.report.code, RunCode::holds) << run.report.verdict;
    EXPECT_THAT(run.notes, HasSubstr("p logs in at b1 as User:ana (certificate)"));
    EXPECT_THAT(run.notes, HasSubstr("the certificate CN=ana has expired"));
    EXPECT_THAT(run.notes, HasSubstr("c (User:ANONYMOUS) Describe Topic:orders: no ACL allows"));
}

TEST(SecurityRunTest, RemovingADenialLetsTheClientContinue) {
    const SecureRun run = run_secure(R"(security sasl acls
user ana
login p, c as ana
acl allow ana all topic *
acl deny * read topic ord*
at 3s check consumed(c) == 0
      remove-acl deny * read topic ord*
always acls-respected
expect consumed(c) == acked(p))");

    EXPECT_EQ(run.report.code, RunCode::holds) << run.report.verdict;
    EXPECT_THAT(run.notes, HasSubstr("by the ACL deny User:* Read on Topic:ord*"));
}

TEST(SecurityRunTest, AWrongPasswordAndAMissingLoginAreRejected) {
    const SecureRun run = run_secure(R"(security sasl
user ana
login c as ana password guess
at 2s crash p
expect rejected-logins(c) > 0 and rejected-logins(p) > 0 and acked(p) == 0)");

    EXPECT_EQ(run.report.code, RunCode::holds) << run.report.verdict;
    EXPECT_THAT(run.notes, Not(HasSubstr("logs in")));
}

TEST(AccessChecksTest, FindsEachUseOfARightThatTheScenarioDoesNotGive) {
    const std::string head = R"(load m consume orders group g
load t produce orders rate 10/s transaction 2
security sasl acls
user ana
login p, c, m, t as cluster
acl allow ana all topic *
always acls-respected
)";
    for (const auto& [lines, verdict] : std::vector<std::pair<std::string, std::string>>{
             {"login p as ana\nacl deny ana write topic o*", "Topic:orders, but its record is in"},
             {"login c as ana\nacl deny * read topic orders", "but has received records"},
             {"login m as ana", "m (User:ana) lacks Read on Group:g, but has committed"},
             {"login t as ana", "t (User:ana) lacks Write on TransactionalId:t"}}) {
        const SecureRun run =
            run_secure(head + lines, own_authorizer + "super.users=User:cluster;User:ana");

        EXPECT_THAT(run.report.verdict, HasSubstr(verdict));
    }
}

TEST(AccessChecksTest, FindsADenialOfWhatTheScenarioAllows) {
    const std::string lines =
        "security tls acls allow-without-acl\nlogin p as cluster\nalways acls-respected";

    const SecureRun right = run_secure(lines);
    const SecureRun wrong =
        run_secure(lines, own_authorizer + "allow.everyone.if.no.acl.found=false");

    EXPECT_EQ(right.report.code, RunCode::holds) << right.report.verdict;
    EXPECT_THAT(wrong.report.verdict, HasSubstr("c is denied Describe on Topic:orders, which"));
}

}  // namespace
}  // namespace glasslog::sim
