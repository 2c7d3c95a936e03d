// Answers execve(2). Linux can start only real files, and sees nothing that guests have changed. So
// the line `#!` of a script is followed here, and a written program is started from its memory.

#include "core/base/text/parse.hpp"
#include "sim/host/calls/call.hpp"

#include <algorithm>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

// These are the limits of Linux.
constexpr int nested_scripts_max = 4;
constexpr std::size_t script_line_bytes_max = 256;

constexpr std::size_t script_arguments_max = SharedPages::scratch_size / sizeof(Word) / 2;

OrErrno<InodePtr> program_at(const Call& call, const std::string& path) {
    const InodePtr program = TRY(place_of(call, AT_FDCWD, path, true)).inode;
    if (!program) return fail(ENOENT);
    if (!S_ISREG(program->mode) || (program->mode & 0111) == 0) return fail(EACCES);
    return program;
}

// Returns the interpreter and perhaps its one argument, or nothing if the file is no script.
OrErrno<std::vector<std::string>> interpreter_of(const Call& call, const InodePtr& program) {
    InodeFile file(program, call.kernel.surroundings());
    file.flags = O_RDONLY;
    const auto head = file.open() ? file.read(script_line_bytes_max, false) : std::string();
    if (!head || !head->starts_with("#!")) return std::vector<std::string>();
    const std::string_view line =
        trim(std::string_view(*head).substr(0, head->find('\n')).substr(2));
    const std::size_t end = std::min(line.find_first_of(" \t"), line.size());
    if (end == 0) return fail(ENOEXEC);
    std::vector<std::string> words{std::string(line.substr(0, end))};
    if (end < line.size()) words.emplace_back(trim(line.substr(end)));
    return words;
}

// Returns a list of arguments in which the words replace the first of those that the call has.
OrErrno<Word> put_arguments(const Call& call, const std::vector<std::string>& words) {
    const SharedPages& pages = call.kernel.tracer().pages();
    std::string texts;
    std::vector<Word> pointers;
    for (const std::string& word : words) {
        pointers.push_back(pages.put_scratch("") + texts.size());
        texts += word + '\0';
    }
    Word next = call.word(1) == 0 ? 0 : TRY(call.memory.get<Word>(call.word(1)));
    for (Word at = call.word(1) + sizeof(Word); next != 0; at += sizeof(Word)) {
        if (pointers.size() == script_arguments_max) return fail(E2BIG);
        next = TRY(call.memory.get<Word>(at));
        if (next != 0) pointers.push_back(next);
    }
    pointers.push_back(0);
    texts.resize((texts.size() / sizeof(Word) + 1) * sizeof(Word));
    const std::size_t offset = texts.size();
    for (const Word pointer : pointers)
        texts += bytes_of(pointer);
    return pages.put_scratch(texts) + offset;
}

// Returns only if it fails. A file that only a guest has made executable is copied.
Result start_program(const Call& call, Inode& program, Word arguments) {
    Tracer& tracer = call.kernel.tracer();
    if (!program.content && ::access(program.real_path.c_str(), X_OK) != 0)
        TRY(call.kernel.site().files.make_writable(program, false));
    if (!program.content) {
        const Word path = tracer.pages().put_path(program.real_path);
        return tracer.inject(call.thread.tracee, SYS_execve, {path, arguments, call.word(2)});
    }
    const auto opened = static_cast<Word>(TRY(open_really(call, program, O_RDONLY)));
    const Result failure = tracer.inject(
        call.thread.tracee,
        SYS_execveat,
        {opened, tracer.pages().put_path(""), arguments, call.word(2), AT_EMPTY_PATH});
    if (!failure.is(is_settled)) TRY(call.inject(SYS_close, {opened}));
    return failure;
}

}  // namespace

Result execute(Call& call) {
    std::vector<std::string> words{TRY(call.memory.text(call.word(0)))};
    InodePtr program;
    for (int count = 0;; ++count) {
        program = TRY(program_at(call, words.front()));
        const std::vector<std::string> interpreter = TRY(interpreter_of(call, program));
        if (interpreter.empty()) break;
        if (count > nested_scripts_max) return fail(ELOOP);
        words.insert(words.begin(), interpreter.begin(), interpreter.end());
    }
    const Word arguments = words.size() == 1 ? call.word(1) : TRY(put_arguments(call, words));
    const Result failure = start_program(call, *program, arguments);
    if (!failure.is(is_settled) || call.thread.is_gone) return failure;
    const Stop stop = call.kernel.tracer().last_stop();
    if (stop.sort == Stop::executed) {
        call.kernel.begin_program(call.thread, program->path());
    } else {
        call.kernel.see_end(call.thread, stop);
    }
    return failure;
}

}  // namespace glasslog::sim::host
