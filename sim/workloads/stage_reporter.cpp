#include "sim/workloads/stage_reporter.hpp"

#include "core/base/overloaded.hpp"
#include "core/trace/kinds/stage.hpp"
#include "sim/history/schemas.hpp"
#include "sim/history/values.hpp"
#include "sim/language/load_options.hpp"
#include "sim/workloads/workload.hpp"

namespace glasslog::sim {

void StageReporter::offered(std::int64_t number, const client::NewRecord& record) const {
    if (!is_on()) return;
    const auto text_of = [](const std::optional<Bytes>& bytes) {
        return bytes ? staged_text(readable_value(bytes->view())) : std::string();
    };
    emit(trace::kinds::RecordOffered{record.topic,
                                     number,
                                     text_of(record.key),
                                     text_of(record.value)});
}

void StageReporter::settled(const std::string& topic,
                            std::int64_t number,
                            const Expected<client::RecordPlace, client::ClientError>& place,
                            std::int64_t retries) const {
    if (!is_on()) return;
    trace::kinds::RecordSettled event{topic, PartitionIndex(-1), number, no_offset};
    event.retries = retries;
    if (place) {
        event.partition = place->partition.partition;
        event.offset = place->offset;
    } else {
        event.error = traced_error(place.error());
    }
    emit(event);
}

trace::kinds::ClientConfigured configuration_event(const LoadSpec& load,
                                                   const SecuritySpec& security) {
    trace::kinds::ClientConfigured event;
    if (transactions_of(load) != nullptr) event.transactional_id = transactional_id_of(load);
    std::visit(overloaded{[&](const ProduceLoad& work) { event.fields = work.schema.fields; },
                          [&](const ConsumeLoad& work) {
                              event.fields = work.schema.fields;
                              event.is_read_committed = work.is_read_committed;
                          },
                          [&](const MemberLoad& work) {
                              event.fields = work.schema.fields;
                              event.is_read_committed =
                                  work.is_read_committed || !work.output.empty();
                              event.output = work.output;
                          },
                          [&](const SourceLoad& work) { event.output = work.positions; },
                          [&](const JobLoad& work) { event.output = work.output; },
                          [](const auto&) {}},
               load.work);

    if (security.plaintext.contains(load.client)) return event;
    event.has_tls = security.has_tls;
    auto login = security.logins.find(load.client);
    if (login == security.logins.end()) login = security.logins.find(other_loads_word);
    if (login != security.logins.end()) event.user = login->second.user;
    return event;
}

trace::kinds::AclChanged acl_event(const AclStep& step) {
    const protocol::Acl& acl = step.acl;
    return {.rule = acl.text(),
            .is_added = step.is_added,
            .is_allowing = acl.permission == protocol::Permission::allow,
            .user = acl.principal.substr(acl.principal.find(':') + 1),
            .operation = static_cast<std::int8_t>(acl.operation),
            .resource = acl.resource + (acl.pattern == protocol::PatternType::prefixed ? "*" : "")};
}

}  // namespace glasslog::sim
