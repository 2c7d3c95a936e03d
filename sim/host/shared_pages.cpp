#include "sim/host/shared_pages.hpp"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <elf.h>
#include <sys/mman.h>
#include <unistd.h>

// This code runs only in guests, from a copy at the offset 0x800 of the first page. So the clock
// is 0x800 bytes after its beginning. The bits of 0xF3 are the clocks that it serves, and those of
// 0x21 are the wall clocks among them.
asm(R"(
    .pushsection .rodata
    .globl glasslog_vdso_begin, glasslog_vdso_report, glasslog_vdso_clock_gettime
    .globl glasslog_vdso_gettimeofday, glasslog_vdso_time, glasslog_vdso_end
glasslog_vdso_begin:
.Lvdso_begin:
    syscall
glasslog_vdso_report:
    mov %rax, %rdi
    mov $1000, %eax
    syscall
    ud2

glasslog_vdso_clock_gettime:
.Lvdso_clock:
    lea .Lvdso_begin+0x800(%rip), %r8
    mov (%r8), %rax
    cmp 8(%r8), %rax
    jg .Lvdso_ask
    cmp $7, %edi
    ja .Lvdso_ask
    mov $0xF3, %ecx
    bt %edi, %ecx
    jnc .Lvdso_ask
    mov 16(%r8), %rcx
    add %rcx, (%r8)
    incq 40(%r8)
    mov $0x21, %ecx
    bt %edi, %ecx
    mov 24(%r8), %rcx
    cmovnc 32(%r8), %rcx
    add %rcx, %rax
    xor %edx, %edx
    mov $1000000000, %ecx
    div %rcx
    mov %rax, (%rsi)
    mov %rdx, 8(%rsi)
.Lvdso_done:
    xor %eax, %eax
    ret
.Lvdso_ask:
    mov $228, %eax
    syscall
    ret

glasslog_vdso_gettimeofday:
    test %rdi, %rdi
    jz .Lvdso_done
    mov %rdi, %rsi
    xor %edi, %edi
    call .Lvdso_clock
    mov 8(%rsi), %rax
    xor %edx, %edx
    mov $1000, %ecx
    div %rcx
    mov %rax, 8(%rsi)
    jmp .Lvdso_done

glasslog_vdso_time:
    push %rdi
    sub $16, %rsp
    mov %rsp, %rsi
    xor %edi, %edi
    call .Lvdso_clock
    mov (%rsp), %rax
    add $16, %rsp
    pop %rdi
    test %rdi, %rdi
    jz .Lvdso_return
    mov %rax, (%rdi)
.Lvdso_return:
    ret
glasslog_vdso_end:
    .popsection
)");

extern "C" const char glasslog_vdso_begin[], glasslog_vdso_report[], glasslog_vdso_clock_gettime[],
    glasslog_vdso_gettimeofday[], glasslog_vdso_time[], glasslog_vdso_end[];

namespace glasslog::sim::host {
namespace {

constexpr std::size_t code_offset = 0x800;
constexpr std::size_t clock_offset = 0x1000;
constexpr std::size_t path_offset = 0x2000;
constexpr std::size_t scratch_offset = SharedPages::size - SharedPages::scratch_size;

static_assert(offsetof(SharedClock, busy_count) == 40 && SharedPages::report_number == 1'000);

Word offset_of_code(const char* label) {
    return code_offset + reinterpret_cast<Word>(label) -
           reinterpret_cast<Word>(glasslog_vdso_begin);
}

// The least of a shared library that glibc, musl and Go accept. glibc silently ignores a vDSO with
// more than one loadable segment, and Go crashes without a table of versions.
struct VdsoTables {
    Elf64_Ehdr header;
    Elf64_Phdr segments[2];
    Elf64_Dyn dynamic[9];
    Elf64_Sym symbols[4];
    Elf64_Word hash[7];  // one bucket, whose chain has all symbols
    Elf64_Verdef version;
    Elf64_Verdaux version_name;
    Elf64_Versym symbol_versions[4];
    char names[96];
};

static_assert(sizeof(VdsoTables) <= code_offset);

VdsoTables vdso_tables() {
    VdsoTables tables{
        .header = {.e_ident = {ELFMAG0, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                   .e_type = ET_DYN,
                   .e_machine = EM_X86_64,
                   .e_version = EV_CURRENT,
                   .e_phoff = offsetof(VdsoTables, segments),
                   .e_ehsize = sizeof(Elf64_Ehdr),
                   .e_phentsize = sizeof(Elf64_Phdr),
                   .e_phnum = 2},
        .hash = {1, 4, 1, 0, 2, 3, 0}};
    constexpr Word dynamic = offsetof(VdsoTables, dynamic);
    constexpr Word dynamic_size = sizeof tables.dynamic;
    tables.segments[0] = {PT_LOAD, PF_R | PF_X, 0, 0, 0, clock_offset, clock_offset, clock_offset};
    tables
        .segments[1] = {PT_DYNAMIC, PF_R, dynamic, dynamic, dynamic, dynamic_size, dynamic_size, 8};
    Elf64_Word end = 1;
    const auto add_name = [&](std::string_view name) {
        name.copy(&tables.names[end], name.size());
        return std::exchange(end, end + Elf64_Word(name.size()) + 1);
    };
    const auto function = [&](std::string_view name, const char* label) {
        constexpr unsigned char sort = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC);
        return Elf64_Sym{add_name(name), sort, STV_DEFAULT, 1, offset_of_code(label), 1};
    };
    tables.symbols[1] = function("__vdso_clock_gettime", glasslog_vdso_clock_gettime);
    tables.symbols[2] = function("__vdso_gettimeofday", glasslog_vdso_gettimeofday);
    tables.symbols[3] = function("__vdso_time", glasslog_vdso_time);
    tables.dynamic[0] = {DT_SONAME, {add_name("linux-vdso.so.1")}};
    tables.dynamic[1] = {DT_HASH, {offsetof(VdsoTables, hash)}};
    tables.dynamic[2] = {DT_STRTAB, {offsetof(VdsoTables, names)}};
    tables.dynamic[3] = {DT_SYMTAB, {offsetof(VdsoTables, symbols)}};
    constexpr Elf64_Half index = 2;
    constexpr Elf64_Word hash_of_version = 0x3AE75F6;
    tables.version = {VER_DEF_CURRENT, 0, index, 1, hash_of_version, sizeof(Elf64_Verdef), 0};
    tables.version_name = {add_name("LINUX_2.6"), 0};
    std::ranges::fill(tables.symbol_versions, index);
    tables.dynamic[4] = {DT_STRSZ, {end}};
    tables.dynamic[5] = {DT_SYMENT, {sizeof(Elf64_Sym)}};
    tables.dynamic[6] = {DT_VERDEF, {offsetof(VdsoTables, version)}};
    tables.dynamic[7] = {DT_VERSYM, {offsetof(VdsoTables, symbol_versions)}};
    return tables;
}

}  // namespace

SharedPages::SharedPages() : file_(::memfd_create("vdso", MFD_CLOEXEC)) {
    if (::ftruncate(file_.get(), size) != 0) return;
    void* const mapped = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0);
    if (mapped == MAP_FAILED) return;
    pages_ = static_cast<char*>(mapped);
    const VdsoTables tables = vdso_tables();
    std::memcpy(pages_, &tables, sizeof tables);
    std::memcpy(pages_ + code_offset,
                glasslog_vdso_begin,
                offset_of_code(glasslog_vdso_end) - code_offset);
    new (pages_ + clock_offset) SharedClock;
}

SharedPages::~SharedPages() {
    if (pages_ != nullptr) ::munmap(pages_, size);
}

SharedClock& SharedPages::clock() const {
    return *reinterpret_cast<SharedClock*>(pages_ + clock_offset);
}

Word SharedPages::put_path(std::string_view path) const {
    pages_[path_offset + path.copy(pages_ + path_offset, scratch_offset - path_offset - 1)] = '\0';
    return address + path_offset;
}

Word SharedPages::put_scratch(std::string_view bytes) const {
    bytes.copy(pages_ + scratch_offset, scratch_size);
    return address + scratch_offset;
}

Word SharedPages::injection_address() {
    return address + code_offset;
}

Word SharedPages::report_address() {
    return address + offset_of_code(glasslog_vdso_report);
}

}  // namespace glasslog::sim::host
