#pragma once

// Applies the options of sim/language/tuning.hpp to clients and their records.

#include "core/client/consumer/consumer.hpp"
#include "core/client/producer/producer.hpp"
#include "sim/language/loads.hpp"

#include <cstdint>
#include <string>

namespace glasslog::sim {

void tune(const Tuning& tuning, client::ProducerConfig& config);
void tune(const Tuning& tuning, client::ConsumerConfig& config);

// Returns the defaults of a producer with these options.
client::ProducerConfig tuned_producer(const Tuning& tuning);

client::Subscription subscription_of(const LoadSpec& load);

// Draws the size and the timestamp of the record with this number, if the load varies them.
void vary(const runtime::Runtime& runtime,
          const LoadSpec& load,
          std::int64_t number,
          client::NewRecord& record);

// Returns the time before the record with this number. Bursts keep the average of `gap`.
Duration gap_before(const Tuning& tuning, std::int64_t number, Duration gap);

// True if the error rejects what the options of a load have made of its record, so that a healthy
// cluster would return it too. The property `errors-legal` judges whether it is true.
bool is_flaw_of_record(const client::ClientError& error);

// An ACL can outlast the scenario: a broker may forward a CreateAcls that has timed out after the
// DeleteAcls that follows it (KIP-590). The property `acls-respected` judges each denial.
bool is_denial(const client::ClientError& error);

}  // namespace glasslog::sim
