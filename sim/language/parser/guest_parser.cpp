#include "sim/language/parser/guest_parser.hpp"

#include "core/base/text/parse.hpp"
#include "core/base/text/printable.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

constexpr Duration guest_restart_delay_min = Duration::milliseconds(10);

bool is_guest_load(const LoadSpec& load) {
    return std::holds_alternative<GuestLoad>(load.work);
}

bool is_variable_name(std::string_view name) {
    const auto is_letter = [](char c) {
        return c == '_' || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z');
    };
    const auto fits = [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); };
    return !name.empty() && is_letter(name.front()) && std::ranges::all_of(name, fits);
}

// The file must show what runs. So it has no control character, and none that reverses the text.
Expected<std::string, InputError> take_text_for_system(TokenReader& line) {
    const std::string& text = line.peek().text;
    constexpr std::array
        reversing{"\u202A", "\u202B", "\u202D", "\u202E", "\u2066", "\u2067", "\u2068"};
    if (printable_line(text) != text || std::ranges::any_of(reversing, [&](const char* one) {
            return text.find(one) != text.npos;
        }))
        return Unexpected{
            line.error_at(line.place(), phrase("the line has a control character"), {}, {})};
    return line.take_text();
}

Expected<void, InputError> take_variables(TokenReader& line, GuestLoad& guest) {
    const Wording expected = phrase("a variable, such as ORDERS=100");
    do {
        const std::string word = line.peek().text;
        const std::size_t equals = word.find('=');
        if (equals == word.npos || !is_variable_name(word.substr(0, equals)))
            return Unexpected{line.error(expected)};
        TRY(line.take_word(expected));
        std::string value = word.substr(equals + 1);
        if (value.empty() && line.peek().kind == TokenKind::text)
            value = TRY(take_text_for_system(line));
        guest.environment.emplace_back(word.substr(0, equals), std::move(value));
    } while (line.peek().kind == TokenKind::word &&
             line.peek().text.find('=') != std::string::npos);
    return {};
}

Expected<void, InputError> take_guest_option(TokenReader& line, GuestLoad& guest) {
    const std::string word = TRY(line.take_one_of(
        {"in", "env", "later", "last", "service", "restarts", "retries", "drain"}));
    if (word == "in") guest.directory = TRY(take_text_for_system(line));
    if (word == "env") TRY(take_variables(line, guest));
    if (word == "later") guest.starts_later = true;
    if (word == "last") guest.role = GuestRole::checker;
    if (word == "service") guest.role = GuestRole::service;
    if (word == "drain") guest.drain = TRY(line.take_timeout());
    if (word == "restarts" || word == "retries") {
        const Duration delay = std::max(TRY(line.take_duration()), guest_restart_delay_min);
        guest.restart = {delay, word == "retries"};
    }
    return {};
}

}  // namespace

Expected<GuestLoad, InputError> take_guest(TokenReader& line) {
    if (line.peek().kind != TokenKind::text || trim(line.peek().text).empty())
        return Unexpected{line.error(phrase("a command in double quotes"))};
    GuestLoad guest;
    guest.command = TRY(take_text_for_system(line));
    while (!line.is_at_end()) {
        const TextPlace place = line.place();
        const GuestRole role = guest.role;
        TRY(take_guest_option(line, guest));
        const bool has_two_roles = role != GuestRole::application && role != guest.role;
        const bool is_checker = guest.role == GuestRole::checker;
        if (has_two_roles || (guest.drain && guest.role != GuestRole::application) ||
            (is_checker && (guest.starts_later || guest.restart))) {
            return Unexpected{line.error_at(
                place,
                phrase("this option contradicts an earlier one"),
                {},
                phrase("a last guest has only in and env, and a service has no drain"))};
        }
    }
    return guest;
}

std::string print(const GuestLoad& guest) {
    std::string out = fmt::format("\"{}\"", guest.command);
    if (!guest.directory.empty()) out += fmt::format(" in \"{}\"", guest.directory);
    if (!guest.environment.empty()) out += " env" + print_settings(guest.environment);
    if (guest.role == GuestRole::service) out += " service";
    if (guest.role == GuestRole::checker) out += " last";
    if (guest.starts_later) out += " later";
    if (guest.restart) {
        out += guest.restart->is_only_after_failure ? " retries " : " restarts ";
        out += duration_text(guest.restart->delay);
    }
    return guest.drain ? out + " drain " + duration_text(*guest.drain) : out;
}

const GuestLoad* find_guest(const Scenario& scenario, const std::string& name) {
    const LoadSpec* const load = find_load(scenario, name);
    return load == nullptr ? nullptr : std::get_if<GuestLoad>(&load->work);
}

std::vector<std::string> guest_names(const Scenario& scenario, std::optional<GuestRole> role) {
    std::vector<std::string> names;
    for (const LoadSpec& load : scenario.loads) {
        const auto* const guest = std::get_if<GuestLoad>(&load.work);
        if (guest != nullptr && guest->role == role.value_or(guest->role))
            names.push_back(load.client);
    }
    return names;
}

bool has_guests(const Scenario& scenario) {
    return std::ranges::any_of(scenario.loads, is_guest_load);
}

bool can_strike_guest(const FaultKind& kind) {
    const auto loses_power = std::ranges::count(kind.parameters,
                                                FaultParameter::Type::crash_model,
                                                &FaultParameter::type);
    return kind.part != FaultPart::disk && loses_power == 0;
}

Expected<void, InputError> check_guests(const Scenario& scenario, const std::string& where) {
    const auto guest = std::ranges::find_if(scenario.loads, is_guest_load);
    if (guest == scenario.loads.end()) return {};
    const auto error = [&](const Wording& what, const Wording& hint) {
        return Unexpected{
            InputWording{what, {}, hint}.at(where, guest->place.line, guest->place.column)};
    };
    if (scenario.brokers.empty())
        return error(phrase("a guest needs brokers"), phrase("name them in the cluster line"));
    if (!scenario.security.has_tls) return {};
    return error(phrase("a guest cannot use TLS, of which the simulator has only a model"),
                 phrase("remove tls from the security line"));
}

void give_host(Scenario& scenario, GuestHostFactory host, const std::string& folder) {
    scenario.guest_host = host;
    for (LoadSpec& load : scenario.loads) {
        auto* const guest = std::get_if<GuestLoad>(&load.work);
        if (guest == nullptr || guest->directory.starts_with('/')) continue;
        guest->directory = folder + (guest->directory.empty() ? "" : "/" + guest->directory);
    }
}

Expected<void, InputError> check_without_guests(const Scenario& scenario,
                                                const std::string& where,
                                                const Wording& way_out) {
    const auto guest = std::ranges::find_if(scenario.loads, is_guest_load);
    if (guest == scenario.loads.end()) return {};
    const Wording what = phrase("the guest %1 would run a command on this computer", guest->client);
    return Unexpected{
        InputWording{what, {}, way_out}.at(where, guest->place.line, guest->place.column)};
}

}  // namespace glasslog::sim
