// The tab with the access control lists.

#include "core/protocol/messages/security/describe_acls.hpp"
#include "gui/window/browser/pages/pages.hpp"

namespace glasslog::gui::browser {
namespace {

struct AclsReading {
    Rows rows;
    std::size_t match_count = 0;
    bool has_authorizer = true;
};

// `names` has Kafka's names for the numbers from 2 on. 0 is UNKNOWN, and 1 is ANY.
QString acl_word(std::int8_t code, const char* names) {
    return QString::fromLatin1(names).split(u' ').value(code - 2, QString::number(code));
}

Result<AclsReading> acls_in(const protocol::DescribeAclsResponse& response, const QString& filter) {
    AclsReading out;
    out.has_authorizer = response.error_code != protocol::WireError::security_disabled;
    if (out.has_authorizer && response.error_code != protocol::WireError::none)
        return Unexpected{client::refused(response.error_code, "DescribeAcls")};
    for (const auto& resource : response.resources) {
        for (const auto& acl : resource.acls) {
            const QStringList cells{
                line_of(acl.principal),
                acl_word(acl.permission_type, "DENY ALLOW"),
                acl_word(acl.operation,
                         "ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION "
                         "DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CREATE_TOKENS "
                         "DESCRIBE_TOKENS TWO_PHASE_COMMIT"),
                acl_word(resource.resource_type,
                         "TOPIC GROUP CLUSTER TRANSACTIONAL_ID DELEGATION_TOKEN USER"),
                line_of(resource.resource_name),
                acl_word(resource.pattern_type, "MATCH LITERAL PREFIXED"),
                line_of(acl.host)};
            const QString key = cells.join(u' ');
            if (!key.contains(filter, Qt::CaseInsensitive) || ++out.match_count > rows_max)
                continue;
            out.rows.push_back({key, {cells.begin(), cells.end()}});
        }
    }
    std::ranges::sort(out.rows, std::less(), &Row::key);
    return out;
}

Result<AclsReading> read_acls(Link& link, const QString& filter) {
    constexpr std::int8_t any = 1;
    protocol::DescribeAclsRequest request;
    request.resource_type_filter = request.pattern_type_filter = any;
    request.operation = request.permission_type = any;
    client::Retries retries(link.cluster());
    return link.wait<AclsReading>([&](auto done) {
        retries.ask<protocol::DescribeAclsResponse, AclsReading>(
            request,
            [filter](const auto& response) { return acls_in(response, filter); },
            std::move(done));
    });
}

class AclsPage final : public Page {
public:
    explicit AclsPage(const ClusterAccess& access) : Page(access) {
        body().addWidget(filter_);
        body().addWidget(table_);
        connect(filter_, &QLineEdit::textChanged, this, [this] { refresh(); });
    }

protected:
    Job reading() override {
        return [this, filter = filter_->text().trimmed()](Link& link) -> Reply {
            auto found = read_acls(link, filter);
            if (!found) return failed_reading(found.error());
            return [this, all = std::move(*found)] {
                table_->set_rows(
                    all.rows,
                    all.has_authorizer
                        ? QObject::tr("No ACLs were found.")
                        : QObject::tr(
                              "This cluster has no authorizer: every client may do everything."));
                show_problem(std::nullopt, limit_note(all.match_count));
            };
        };
    }

private:
    QLineEdit* filter_ = make_filter(QObject::tr("Filter ACLs"));
    Table* table_ = new Table(QObject::tr("ACLs"),
                              {QObject::tr("Principal"),
                               QObject::tr("Permission"),
                               QObject::tr("Operation"),
                               QObject::tr("Type"),
                               QObject::tr("Name"),
                               QObject::tr("Pattern"),
                               QObject::tr("Host")});
};

}  // namespace

Page* make_acls_page(const ClusterAccess& access) {
    return new AclsPage(access);
}

}  // namespace glasslog::gui::browser
