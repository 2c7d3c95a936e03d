"""Mistakes in logins and ACLs, for the property acls-respected."""

MUTANTS = {
    "an ACL that allows wins over one that denies": (
        "core/metadata/access/authorizer.cpp",
        "(verdict.is_allowed && !allows)",
        "(!verdict.is_allowed && allows)"),
    "a removed ACL stays in the authorizer": (
        "core/metadata/access/authorizer.cpp",
        "if (before != nullptr) remove(**before);",
        "if (before != nullptr && after != nullptr) remove(**before);"),
    "only the longest matching prefix counts": (
        "core/metadata/access/authorizer.cpp",
        "if (is_prefix) visit(principals);",
        "if (is_prefix) return visit(principals);"),
    "only the first reactor applies later changes of ACLs": (
        "core/broker/reactor.cpp",
        "if (authorizer_) authorizer_->apply(image_);",
        "if (authorizer_ && (!is_ready_ || runtime_.reactor == ReactorId(0))) authorizer_->apply(image_);"),
    "a denied Produce returns its error, but is appended": (
        "core/broker/handlers/produce.cpp",
        "if (answer.error_code == WireError::none) add_part(*topic, partition);",
        "if (refusal(topic, partition) == WireError::none) add_part(*topic, partition);"),
    "OffsetCommit needs only Describe on the topic": (
        "core/broker/security/screen_groups.cpp",
        "        return screen_topics(access, AclOperation::read, body);\n    Response refusal;",
        "        return screen_topics(access, AclOperation::describe, body);\n    Response refusal;"),
    "PLAIN accepts the beginning of a password": (
        "core/broker/security/mechanisms.cpp",
        "if (!is_same || !is_known)",
        "if (!is_known || !(is_same || known->second.reveal().starts_with(token)))"),
}
