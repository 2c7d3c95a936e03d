#include "sim/host/processor.hpp"

#include "core/base/text/parse.hpp"
#include "sim/host/system_files.hpp"

#include <asm/prctl.h>
#include <charconv>
#include <cpuid.h>
#include <filesystem>
#include <sys/syscall.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t breakpoints_max = 4;

// A larger program is a runtime such as Node, which asks cpuid, and takes long to search.
constexpr Word searched_code_bytes_max = 16 << 20;

constexpr Word carry_flag = 0x1;
constexpr Word arithmetic_flags = 0x8D5;

// rdrand is 0F C7 /6, and rdseed /7, with a register as the operand. rdpid is rdseed after F3.
struct RandomInstruction {
    std::size_t size = 0;
    std::size_t target = 0;  // the number of the register
    Word mask = UINT32_MAX;  // its bits that are written
    bool reads_processor_id = false;
};

std::optional<RandomInstruction> decode_random(std::string_view code) {
    RandomInstruction found;
    const auto next = [&] {
        return found.size < code.size() ? std::uint8_t(code[found.size]) : 0U;
    };
    found.reads_processor_id = next() == 0xF3;
    if (next() == 0x66) found.mask = UINT16_MAX;
    if (next() == 0x66 || next() == 0xF3) ++found.size;
    if ((next() & 0xF6) == 0x40) {
        if ((next() & 8) != 0) found.mask = UINT64_MAX;
        if ((next() & 1) != 0) found.target = 8;
        ++found.size;
    }
    if (!code.substr(found.size).starts_with("\x0F\xC7")) return std::nullopt;
    found.size += 2;
    if (next() < 0xF0) return std::nullopt;
    found.target += next() & 7;
    ++found.size;
    return found;
}

// A match may lie inside another instruction. That is harmless, because a breakpoint of the
// hardware changes no code, and fires only where an instruction begins.
void find_random_instructions(std::string_view code, Word address, std::vector<Word>& found) {
    for (std::size_t at = 0; (at = code.find("\x0F\xC7", at)) != code.npos; ++at) {
        for (std::size_t begin = at - std::min<std::size_t>(at, 2); begin <= at; ++begin) {
            const auto instruction = decode_random(code.substr(begin));
            if (!instruction || begin + instruction->size != at + 3) continue;
            found.push_back(address + begin);
            break;
        }
    }
}

void write_random(user_regs_struct& registers, const RandomInstruction& instruction, Word value) {
    using R = user_regs_struct;
    constexpr std::array by_number{&R::rax,
                                   &R::rcx,
                                   &R::rdx,
                                   &R::rbx,
                                   &R::rsp,
                                   &R::rbp,
                                   &R::rsi,
                                   &R::rdi,
                                   &R::r8,
                                   &R::r9,
                                   &R::r10,
                                   &R::r11,
                                   &R::r12,
                                   &R::r13,
                                   &R::r14,
                                   &R::r15};
    auto& target = registers.*by_number.at(instruction.target);
    const Word kept = instruction.mask == UINT16_MAX ? target & ~instruction.mask : 0;
    target = instruction.reads_processor_id ? 0 : kept | (value & instruction.mask);
    if (!instruction.reads_processor_id)
        registers.eflags = (registers.eflags & ~arithmetic_flags) | carry_flag;
    registers.rip += instruction.size;
}

Word hexadecimal_at(std::string_view text) {
    Word value = 0;
    std::from_chars(text.data(), text.data() + text.size(), value, 16);
    return value;
}

}  // namespace

bool Processor::hide_identity(Tracer& tracer, Tracee& tracee) {
    return tracer.inject(tracee, SYS_arch_prctl, {ARCH_SET_CPUID, 0}).has_value();
}

// A program has the same addresses at each start, because they are not randomized.
const std::vector<Word>& Processor::random_instructions(const Tracee& tracee) {
    std::error_code error;
    const std::string program =
        std::filesystem::read_symlink("/proc/" + std::to_string(tracee.process) + "/exe", error);
    const auto [known, is_new] = random_instructions_.try_emplace(program);
    std::vector<Word>& found = known->second;
    // All programs that guests have written have the same real name.
    if (!is_new && !program.starts_with("/memfd:")) return found;
    found.clear();
    const std::string maps = memory_map_of(tracee.process);
    for (const std::string_view line : split_list(maps, '\n')) {
        if (!line.ends_with(program) || line.find(" r-xp ") == line.npos) continue;
        const Word begin = hexadecimal_at(line);
        const Word size = hexadecimal_at(line.substr(line.find('-') + 1)) - begin;
        const auto code = tracee.memory().array<char>(begin, size, searched_code_bytes_max);
        if (code) find_random_instructions({code->data(), code->size()}, begin, found);
    }
    if (found.size() > breakpoints_max) found.clear();
    return found;
}

bool Processor::emulate(Tracee& tracee, int signal, const Sources& sources) {
    if (signal != SIGSEGV && signal != SIGTRAP) return false;
    user_regs_struct& registers = tracee.registers;
    std::array<char, 5> bytes{};
    std::size_t size = bytes.size();
    while (size > 0 && !tracee.memory().read(registers.rip, bytes.data(), size))
        --size;  // The code may end with its page.
    const std::string_view code(bytes.data(), size);
    const bool is_rdtscp = code.starts_with("\x0F\x01\xF9");
    if (signal == SIGTRAP) {
        const auto instruction = decode_random(code);
        if (!instruction) return false;
        write_random(registers, *instruction, sources.random());
    } else if (code.starts_with("\x0F\xA2")) {
        identify(registers);
    } else if (code.starts_with("\x0F\x31") || is_rdtscp) {
        const Word ticks = sources.ticks();
        registers.rax = ticks & UINT32_MAX;
        registers.rdx = ticks >> 32;
        if (is_rdtscp) registers.rcx = 0;
        registers.rip += is_rdtscp ? 3 : 2;
    } else {
        return false;
    }
    // This flag would let the next instruction pass its own breakpoint.
    constexpr Word resume_flag = 0x1'0000;
    registers.eflags &= ~resume_flag;
    tracee.has_new_registers = true;
    return true;
}

// The answer lacks the number of the real core, and the features whose results depend on chance.
void Processor::identify(user_regs_struct& registers) {
    const auto leaf = static_cast<unsigned>(registers.rax);
    const auto subleaf = static_cast<unsigned>(registers.rcx);
    const auto [known, is_new] = leaves_.try_emplace({leaf, subleaf});
    auto& [eax, ebx, ecx, edx] = known->second;
    if (is_new) __cpuid_count(leaf, subleaf, eax, ebx, ecx, edx);
    if (leaf == 1) {
        ebx &= 0x00FF'FFFF;
        ecx &= ~unsigned{bit_RDRND};
    } else if (leaf == 7 && subleaf == 0) {
        ebx &= ~unsigned{bit_RDSEED | bit_HLE | bit_RTM};
        ecx &= ~unsigned{bit_RDPID | bit_WAITPKG};
    } else if (leaf == 0xB || leaf == 0x1F) {
        edx = 0;
    } else if (leaf == 0x1A || leaf == 0x8000'001E) {
        eax = ebx = ecx = 0;
    }
    registers.rax = eax;
    registers.rbx = ebx;
    registers.rcx = ecx;
    registers.rdx = edx;
    registers.rip += 2;
}

}  // namespace glasslog::sim::host
