#include "sim/workloads/operator_program.hpp"

#include "core/base/text/parse.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/messages/security/create_acls.hpp"
#include "core/protocol/messages/security/delete_acls.hpp"
#include "core/trace/log.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

namespace glasslog::sim {

template <typename T>
void OperatorProgram::report(const std::string& step,
                             const Expected<T, client::ClientError>& result) {
    trace::log(runtime_.trace,
               result ? trace::LogLevel::info : trace::LogLevel::warning,
               "operator",
               step + ": " + (result ? "done" : result.error().text()));
}

void OperatorProgram::finalize() {
    std::map<std::string, std::int16_t> levels;
    for (const metadata::SupportedFeature& feature : metadata::supported_features())
        levels.emplace(feature.name, metadata::default_level(feature));
    admin_.upgrade_features(levels, gate_.wrap([this](const auto& upgraded) {
        report("finalize", upgraded);
    }));
}

void OperatorProgram::configure(const SetTopicStep& step) {
    std::map<std::string, std::optional<std::string>> changes;
    for (const auto& [key, value] : step.configs)
        changes[key] = value;
    ++request_count_;
    admin_.alter_configs({.name = step.topic}, changes, gate_.wrap([this, step](const auto& set) {
        --request_count_;
        this->report("set " + step.topic, set);
    }));
}

void OperatorProgram::reassign(const std::string& partition, std::vector<NodeId> brokers) {
    const std::size_t dash = partition.rfind('-');
    const auto index =
        static_cast<std::int32_t>(*parse_number<std::int64_t>(partition.substr(dash + 1)));
    const client::TopicPartition moved{partition.substr(0, dash), PartitionIndex(index)};
    auto answered = [this, moved](Expected<client::PartitionResults, client::ClientError> results) {
        --request_count_;
        const client::PartitionResult result =
            results ? (*results)[moved] : client::PartitionResult();
        if (result.error == protocol::WireError::none)
            return report("reassign " + moved.text(), results);
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "operator",
                   "reassign " + moved.text() + ": " + result.message);
    };
    ++request_count_;
    replicas_.reassign({{moved, std::move(brokers)}}, gate_.wrap(std::move(answered)));
}

void OperatorProgram::change_acl(const AclStep& step) {
    acl_changes_.push_back(step);
    if (acl_changes_.size() == 1) send_acl_change();
}

void OperatorProgram::send_acl_change() {
    const protocol::Acl& acl = acl_changes_.front().acl;
    const auto send = [&]<typename Entry, typename Request>(Request request,
                                                            std::vector<Entry> Request::* entries,
                                                            auto results) {
        (request.*entries)
            .push_back({static_cast<std::int8_t>(acl.type),
                        acl.resource,
                        static_cast<std::int8_t>(acl.pattern),
                        acl.principal,
                        acl.host,
                        static_cast<std::int8_t>(acl.operation),
                        static_cast<std::int8_t>(acl.permission)});
        admin_.cluster().send_any<typename Request::Response>(
            std::move(request),
            {.timeout = Duration::seconds(1)},
            gate_.wrap([this, results](const auto& answer) {
                end_acl_change(answer && (answer->response.*results).front().error_code ==
                                             protocol::WireError::none);
            }));
    };
    using Create = protocol::CreateAclsRequest;
    using Delete = protocol::DeleteAclsRequest;
    if (acl_changes_.front().is_added)
        return send(Create(), &Create::creations, &Create::Response::results);
    send(Delete(), &Delete::filters, &Delete::Response::filter_results);
}

void OperatorProgram::end_acl_change(bool is_done) {
    if (is_done) {
        reporter_.emit(acl_event(acl_changes_.front()));
        acl_changes_.pop_front();
    }
    if (acl_changes_.empty()) return;
    const Instant later = runtime_.clock.now() + Duration::milliseconds(is_done ? 0 : 100);
    retry_ = runtime_.executor.at(later, [this] { send_acl_change(); });
}

}  // namespace glasslog::sim
