#include "core/zookeeper/tree/tree.hpp"

#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper/wire/codec.hpp"
#include "tests/support/golden.hpp"

#include <gmock/gmock.h>

namespace glasslog::zookeeper {
namespace {

class TreeTest : public testing::Test {
protected:
    TreeTest() {
        next.session = apply({.kind = CommandKind::open_session, .payload = password}).session;
        next.attached_at = stamp.offset;
    }

    Outcome apply(const Command& command) {
        ++stamp.offset;
        return tree.apply(command, stamp);
    }

    Command command_of(const Request& request) {
        Command command = next;
        command.payload = encode(request);
        ++next.sequence;
        return command;
    }

    Reply write(const Request& request) { return apply(command_of(request)).reply; }

    Reply read(const Request& request) const {
        return tree.read(request, {next.session, next.identities});
    }

    const Bytes password = Bytes::copy_of(as_bytes("0123456789abcdef"));
    Tree tree;
    Stamp stamp{Offset(0), LeaderEpoch(1), 1'000};
    Command next;
};

TEST_F(TreeTest, CountsZxidsFromOneInEachEpoch) {
    EXPECT_EQ(write(create("/a", "")).zxid, Zxid(0x100000002));
    EXPECT_EQ(write(sync("/")).zxid, Zxid(0x100000002));

    stamp.epoch = LeaderEpoch(3);

    EXPECT_EQ(write(remove("/none")).zxid, Zxid(0x300000001));
}

TEST_F(TreeTest, AppliesEachRequestOnceAndInOrder) {
    const Command first = command_of(create("/n-", "", CreateMode::persistent_sequential));
    const Command second = command_of(create("/n-", "", CreateMode::persistent_sequential));

    EXPECT_EQ(apply(second).verdict, Verdict::skipped);
    EXPECT_EQ(apply(first).reply.path, "/n-0000000000");
    EXPECT_EQ(apply(first).verdict, Verdict::skipped);
    EXPECT_EQ(apply(second).reply.path, "/n-0000000001");
}

TEST_F(TreeTest, ALateCopyOfAResumptionDoesNotReviveOldRequests) {
    Command resume{CommandKind::resume_session, NodeId(1), ConnectionId(1), next.session};
    resume.payload = password;
    apply(resume);
    next.attached_at = stamp.offset;
    const Command old = command_of(set_data("/", "old"));
    ASSERT_EQ(apply(old).verdict, Verdict::executed);
    Command elsewhere = resume;
    elsewhere.connection = ConnectionId(2);
    apply(elsewhere);

    apply(resume);

    EXPECT_EQ(apply(old).verdict, Verdict::rejected);
}

TEST_F(TreeTest, ACopyOfTheNewestResumptionFencesNothing) {
    Command resume{CommandKind::resume_session, NodeId(1), ConnectionId(1), next.session};
    resume.payload = password;
    apply(resume);
    next.attached_at = stamp.offset;

    apply(resume);

    EXPECT_EQ(apply(command_of(set_data("/", "x"))).verdict, Verdict::executed);
}

TEST_F(TreeTest, OnlyThePasswordResumesASession) {
    Command resume{CommandKind::resume_session, NodeId(1), ConnectionId(1), next.session};

    for (const char* guess : {"", "0123456789abcde", "0123456789abcdeX", "0123456789abcdef0"}) {
        resume.payload = Bytes::copy_of(as_bytes(guess));
        EXPECT_EQ(apply(resume).verdict, Verdict::rejected) << guess;
    }

    EXPECT_EQ(apply(command_of(set_data("/", "x"))).verdict, Verdict::executed);
}

TEST_F(TreeTest, AFailedMultiLeavesNoTrace) {
    write(create("/a", "1", CreateMode::ephemeral));
    const Znodes before = tree.state().znodes;

    const Outcome outcome = apply(command_of(multi({set_data("/a", "22"),
                                                    remove("/a"),
                                                    create("/b", ""),
                                                    create("/b/c", ""),
                                                    check("/b", 7),
                                                    remove("/b")})));

    EXPECT_EQ(outcome.reply.first_error(), Error::bad_version);
    EXPECT_EQ(outcome.reply.parts.back().error, Error::runtime_inconsistency);
    EXPECT_TRUE(outcome.changes.empty());
    EXPECT_TRUE(tree.state().znodes == before);
}

TEST_F(TreeTest, DeletesAContainerOnlyAfterItsLastChildAndATtlZnodeAfterItsTime) {
    next.policy.allows_ttl = true;
    Request expiring = create("/t", "", CreateMode::persistent_with_ttl);
    expiring.ttl_ms = 500;
    write(multi({expiring,
                 create("/new", "", CreateMode::container),
                 create("/used", "", CreateMode::container)}));
    write(multi({create("/used/x", ""), remove("/used/x")}));

    EXPECT_THAT(tree.unused_paths(1'500), testing::ElementsAre("/used"));
    EXPECT_THAT(tree.unused_paths(1'501), testing::ElementsAre("/t", "/used"));

    write(create("/used/y", ""));
    const Command late{.kind = CommandKind::remove_unused,
                       .payload = Bytes::copy_of(as_bytes("/used"))};
    EXPECT_EQ(apply(late).verdict, Verdict::skipped);
}

TEST_F(TreeTest, KeepsTheStatisticsOfAQuotaAndEnforcesItsHardLimit) {
    next.policy.enforces_quota = true;
    write(create("/app", "abc"));
    write(create("/zookeeper/quota/app", ""));
    write(create("/zookeeper/quota/app/zookeeper_limits",
                 "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2"));
    write(create("/zookeeper/quota/app/zookeeper_stats", "count=0,bytes=0"));

    EXPECT_EQ(write(create("/app/a", "de")).error, Error::ok);
    EXPECT_EQ(write(create("/app/b", "")).error, Error::quota_exceeded);

    EXPECT_EQ(read(get_data("/zookeeper/quota/app/zookeeper_stats")).data, "count=2,bytes=5");
}

TEST_F(TreeTest, AFullTreeCanShrinkButNotGrow) {
    write(create("/a", "12345"));
    next.policy.bytes_max = tree.state().znodes.bytes();

    EXPECT_EQ(write(create("/b", "")).error, Error::quota_exceeded);
    EXPECT_EQ(write(set_data("/a", "123456")).error, Error::quota_exceeded);
    EXPECT_EQ(write(set_data("/a", "1")).error, Error::ok);
}

TEST_F(TreeTest, LimitsTheReplyToAMultiRead) {
    write(create("/a", std::string(1'000'000, 'x')));

    const Reply reply = read({.op = OpCode::multi_read, .parts = std::vector(100, get_data("/a"))});

    EXPECT_EQ(reply.error, Error::marshalling_error);
}

TEST_F(TreeTest, RejectsAnAclThatItsCallersIdentitiesMakeTooLarge) {
    for (char user = 'a'; user <= 'z'; ++user)
        next.identities.push_back({"digest", std::string(400, user) + ":x"});
    Request request = create("/a", "");
    request.acl = {{all_permissions, {"auth", ""}}};

    EXPECT_EQ(write(request).error, Error::invalid_acl);
}

TEST_F(TreeTest, AWriteMeetsTheAclAtItsPlaceInTheLog) {
    write(create("/a", ""));
    Request revoke{.op = OpCode::set_acl, .path = "/a"};
    revoke.acl = {{all_permissions, {"digest", "ana:x"}}};
    revoke.version = any_version;
    const Command revocation = command_of(revoke);
    const Command received_before = command_of(set_data("/a", "x"));

    EXPECT_EQ(apply(revocation).reply.error, Error::ok);
    EXPECT_EQ(apply(received_before).reply.error, Error::no_auth);
}

TEST_F(TreeTest, NoReadPassesAnAcl) {
    Request secret = create("/a", "");
    secret.acl = {{all_permissions, {"digest", "ana:x"}}};
    write(secret);
    Request many{.op = OpCode::multi_read};
    many.parts = {get_data("/a")};

    EXPECT_EQ(read(exists("/a", Watch::no)).error, Error::no_auth);
    EXPECT_EQ(read(many).parts.at(0).error, Error::no_auth);
}

TEST_F(TreeTest, OnlyAnAdministratorSeesTheDigestsOfAnAcl) {
    Request request = create("/a", "");
    request.acl = {{all_permissions, {"digest", "ana:hash"}},
                   {static_cast<std::int32_t>(Permission::read), {"world", "anyone"}}};
    write(request);
    const Request get_acl{.op = OpCode::get_acl, .path = "/a"};

    EXPECT_EQ(read(get_acl).acl.at(0).identity.id, "ana:x");
    next.identities = {{"digest", "ana:hash"}};
    EXPECT_EQ(read(get_acl).acl.at(0).identity.id, "ana:hash");
}

TEST_F(TreeTest, AnAddressIsNoLoginForTheSchemeAuth) {
    next.identities = {{"ip", "10.1.2.3"}};
    Request request = create("/a", "");
    request.acl = {{all_permissions, {"auth", ""}}};

    EXPECT_EQ(write(request).error, Error::invalid_acl);
}

TEST_F(TreeTest, MatchesAddressesByTheirNetwork) {
    Request request = create("/a", "");
    request.acl = {{all_permissions, {"ip", "10.1.0.0/16"}}};
    write(request);

    next.identities = {{"ip", "10.1.200.3"}};
    EXPECT_EQ(read(get_data("/a")).error, Error::ok);
    next.identities = {{"ip", "10.2.0.1"}};
    EXPECT_EQ(read(get_data("/a")).error, Error::no_auth);
}

TEST_F(TreeTest, ReconfigNeedsTheSuperUserTheCurrentVersionAndAParticipant) {
    apply({.kind = CommandKind::configure, .payload = Bytes::copy_of(as_bytes("server.1=a:1:2"))});
    next.policy.allows_reconfig = true;
    const auto reconfig = [&](Buffer joining, Buffer leaving, Zxid version) {
        return write({.op = OpCode::reconfig, .zxid = version, .texts = {joining, leaving, {}}});
    };
    EXPECT_EQ(reconfig("server.2=b:1:2", {}, Zxid(-1)).error, Error::no_auth);
    EXPECT_EQ(reconfig("server.2=b:1:2", {}, Zxid(5)).error, Error::bad_version);
    EXPECT_EQ(reconfig({}, "1", Zxid(-1)).error, Error::bad_arguments);
    next.identities = {{"super", ""}};

    EXPECT_EQ(
        reconfig("server.2=[::1]:1:2:observer;3", {}, Zxid(0)).data,
        "server.1=a:1:2:participant\nserver.2=[::1]:1:2:observer;0.0.0.0:3\nversion=100000005");
}

TEST_F(TreeTest, ASnapshotRestoresTheWholeState) {
    for (const char* path : {"/a", "/a-b", "/a/b", "/a/b/c", "/a-b/c", "/a/b!", "/a/b!/d"})
        write(create(path, path));
    write(create("/a/e", std::nullopt, CreateMode::ephemeral));

    const auto loaded = Tree::of_snapshot(tree.snapshot());

    ASSERT_TRUE(loaded) << loaded.error().text();
    EXPECT_TRUE(loaded->state() == tree.state());
}

TEST_F(TreeTest, RejectsATruncatedSnapshotRecord) {
    std::vector<Bytes> records = tree.snapshot();
    for (Bytes& record : records) {
        const Bytes whole = record;
        support::for_each_truncation(whole.view(), [&](ByteView cut) {
            record = Bytes::copy_of(cut);
            EXPECT_FALSE(Tree::of_snapshot(records));
        });
        record = whole;
    }
}

TEST_F(TreeTest, AppliesEveryDamagedCommandThatCanBeDecoded) {
    write(create("/a", ""));
    const Bytes record =
        encode(command_of(multi({create("/a/b", "", CreateMode::ephemeral), remove("/a/b")})));

    support::for_each_bit_flip(record.view(), [&](ByteView damaged) {
        const auto command = decode_command(damaged);
        if (!command) return;
        Tree copy = tree;
        copy.apply(*command, stamp);
        EXPECT_TRUE(Tree::of_snapshot(copy.snapshot()));
    });
}

}  // namespace
}  // namespace glasslog::zookeeper
