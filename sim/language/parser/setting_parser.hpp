#pragma once

// Parses the settings of brokers, topics and loads, in the head of a scenario and in `set` steps.

#include "core/config/setting.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <string>

namespace glasslog::sim {

// Takes a word, or a text in quotes.
Expected<std::string, InputError> take_word_or_text(TokenReader& line);

// Appends one key=value or key="a, b", and removes an earlier value of the key.
Expected<void, InputError> take_setting(TokenReader& line, Settings& into);

// Also rejects an unknown key and an invalid value.
Expected<void, InputError> take_topic_setting(TokenReader& line, Settings& into);

// A hint with the most similar key of the resource; empty if no key is similar.
Wording similar_setting(config::Resource resource, const std::string& key);

// Takes the name of a topic of the set-up.
Expected<std::string, InputError> take_topic_name(TokenReader& line, const Scenario& above);

// Takes a number of replicas that the brokers of the set-up can hold.
Expected<std::int32_t, InputError> take_replica_count(TokenReader& line, const Scenario& above);

// Takes what follows the name of a topic, up to the end of the line.
Expected<TopicSpec, InputError> take_topic_options(TokenReader& line,
                                                   std::string name,
                                                   const Scenario& above);

// Takes a rate such as "200/s".
Expected<std::int64_t, InputError> take_rate(TokenReader& line, std::int64_t low);

// The options of such a load, up to the end of the line.
Expected<TopicsLoad, InputError> take_topics_load(TokenReader& line);

// The error for a line that needs a part of the cluster, such as "ensemble", which is missing.
InputError cluster_lacks(const TokenReader& line,
                         TextPlace place,
                         const Wording& what,
                         const std::string& part);

// Takes all that follows the name of a load.
Expected<void, InputError> take_load(TokenReader& line, const Scenario& above, LoadSpec& load);

// Takes a time of a load line, from `low` to load_time_max.
Expected<Duration, InputError> take_load_time(TokenReader& line, Duration low = {});

// Takes "every 2s", which says how often a load acts. Without it, the result is `every`.
Expected<Duration, InputError> take_every(TokenReader& line, Duration every = Duration::seconds(1));

// The rest of a `set` step.
Expected<Step, InputError> take_set_step(TokenReader& line, const Vocabulary& words);

}  // namespace glasslog::sim
