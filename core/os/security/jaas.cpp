#include "core/os/security/jaas.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace glasslog::os {
namespace {

class JaasParser {
public:
    JaasParser(std::string_view text, const std::string& where)
        : text_(text), rest_(text), where_(where) {}

    Expected<JaasSections, InputError> sections() {
        JaasSections all;
        for (skip_blanks(); !rest_.empty(); skip_blanks()) {
            const auto [section, is_new] = all.try_emplace(TRY(word("the name of a section")));
            if (!is_new) return error("each section only once");
            if (!take("{")) return error("'{'");
            while (!take("}"))
                section->second.push_back(TRY(login_module()));
            if (!take(";")) return error("';' after '}'");
        }
        return all;
    }

private:
    Expected<LoginModule, InputError> login_module() {
        constexpr std::array flags{"required", "requisite", "sufficient", "optional"};
        const char* const a_flag = "required, requisite, sufficient or optional";
        LoginModule parsed{.name = TRY(word("the class of a login module, or '}'"))};
        std::string flag = TRY(word(a_flag));
        for (char& c : flag)
            c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        if (std::ranges::count(flags, flag) == 0) return error(a_flag);
        while (!take(";")) {
            const std::string key = TRY(word("NAME=\"VALUE\", or ';' after the last one"));
            if (!take("=")) return error("'='");
            parsed.options[key] = TRY(word("a value in quotes"));
        }
        return parsed;
    }

    // Reads a word, with or without quotes.
    Expected<std::string, InputError> word(const char* expected) {
        if (take("\"")) return quoted('"');
        if (take("'")) return quoted('\'');
        const std::string found(rest_.substr(0, rest_.find_first_of(" \t\r\n{};=\"'/")));
        if (found.empty()) return error(expected);
        rest_.remove_prefix(found.size());
        return found;
    }

    Expected<std::string, InputError> quoted(char quote) {
        constexpr std::string_view letters = "abfnrtv";
        constexpr std::string_view controls = "\a\b\f\n\r\t\v";
        std::string out;
        while (rest_.size() > 1 && rest_.front() != '\n') {
            char c = next();
            if (c == quote) return out;
            // Java would insert a system property; the literal text would be a known password.
            if (c == '$' && rest_.starts_with('{')) return error("a value without ${…}");
            if (c == '\\') {
                c = next();
                if (c >= '0' && c <= '7') return error("no octal escapes; write \\\\ for \\");
                if (const auto at = letters.find(c); at != letters.npos) c = controls[at];
            }
            out += c;
        }
        return error("a closing quote, and ';' after the last option");
    }

    char next() {
        const char c = rest_.front();
        rest_.remove_prefix(1);
        return c;
    }

    bool take(std::string_view mark) {
        skip_blanks();
        if (!rest_.starts_with(mark)) return false;
        rest_.remove_prefix(mark.size());
        return true;
    }

    // And comments.
    void skip_blanks() {
        while (true) {
            rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
            if (!rest_.starts_with("//") && !rest_.starts_with("/*")) return;
            const std::string_view end = rest_[1] == '/' ? "\n" : "*/";
            const std::size_t at = rest_.find(end, 2);
            rest_.remove_prefix(at == rest_.npos ? rest_.size() : at + end.size());
        }
    }

    Unexpected<InputError> error(const char* expected) const {
        const auto line =
            1 + std::ranges::count(text_.substr(0, text_.size() - rest_.size()), '\n');
        return {
            InputError{fmt::format("{}:{}", where_, line), "invalid JAAS syntax", expected, {}}};
    }

    std::string_view text_;
    std::string_view rest_;
    const std::string& where_;
};

}  // namespace

Passwords LoginModule::users() const {
    constexpr std::string_view prefix = "user_";
    Passwords passwords;
    for (const auto& [key, value] : options) {
        if (key.starts_with(prefix)) passwords[key.substr(prefix.size())] = value;
    }
    return passwords;
}

std::string LoginModule::text() const {
    const auto quoted = [](std::string_view value) {
        std::string out = "\"";
        for (const char c : value) {
            if (c == '"' || c == '\\' || c == '$' || c == '\n') out += '\\';
            out += c == '\n' ? 'n' : c;
        }
        return out + '"';
    };
    std::string all = name + " required";
    for (const auto& [key, value] : options)
        all += fmt::format(" {}={}", quoted(key), quoted(value));
    return all + ';';
}

Expected<JaasSections, InputError> parse_jaas(std::string_view text, const std::string& where) {
    return JaasParser(text, where).sections();
}

}  // namespace glasslog::os
