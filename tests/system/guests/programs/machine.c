/* Without an argument, prints what it can learn about the real machine. With one, tries a corner of Linux. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <immintrin.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>

static volatile int signal_count;

static void count_signal(int number) { signal_count += number > 0; }

static void report_and_exit(int number) { _exit(printf("signal %d\n", number) < 0); }

static void block(int how, int number) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, number);
    pthread_sigmask(how, &set, NULL);
}

static void print_machine(unsigned long long random) {
    printf("%llu %llu %p %p %lu\n", __rdtsc(), random, malloc(1), (void*)&random, *(unsigned long*)getauxval(AT_RANDOM));
}

static void rdrand(void) {
    unsigned long long random = 0;
    _rdrand64_step(&random);
    print_machine(random);
}

static void spin(void) {
    while (signal_count == 0) {}
}

static void blocked_fault(void) {
    signal(SIGSEGV, report_and_exit);
    block(SIG_BLOCK, SIGSEGV);
    volatile unsigned long long ticks = __rdtsc();
    block(SIG_UNBLOCK, SIGSEGV);
    *(volatile int*)(ticks & 0) = 1;
}

static void unblocked_signal(void) {
    signal(SIGUSR1, count_signal);
    block(SIG_BLOCK, SIGUSR1);
    kill(getpid(), SIGUSR1);
    block(SIG_UNBLOCK, SIGUSR1);
    block(SIG_BLOCK, SIGUSR1);
    printf("%d\n", signal_count);
}

static void ignored_signal(void) {
    block(SIG_BLOCK, SIGUSR1);
    raise(SIGUSR1);
    signal(SIGUSR1, SIG_IGN);
    signal(SIGUSR1, SIG_DFL);
    block(SIG_UNBLOCK, SIGUSR1);
    puts("alive");
}

static void robust_mutex(void) {
    pthread_mutex_t* mutex = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutex_init(mutex, &attributes);
    if (fork() == 0) _exit(pthread_mutex_lock(mutex));
    wait(NULL);
    puts(strerror(pthread_mutex_lock(mutex)));
}

static void partial_read(void) {
    int ends[2];
    char bytes[9] = {0};
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    signal(SIGALRM, count_signal);
    send(ends[1], "abcd", 4, 0);
    ualarm(200000, 0);
    printf("%zd %s\n", recv(ends[0], bytes, 8, MSG_WAITALL), bytes);
}

/* Nobody reads the pipe, so the write ends early, when the timer interrupts it. */
static void large_write(void) {
    int ends[2];
    const long size = 32 << 20;
    signal(SIGALRM, count_signal);
    ualarm(200000, 0);
    const long count = pipe(ends) == 0 ? write(ends[1], calloc(size, 1), size) : 0;
    printf("%d\n", count > 0 && count < size / 8);
}

static void fair_epoll(void) {
    const int epoll = epoll_create1(0);
    struct epoll_event event = {EPOLLIN};
    for (event.data.fd = 0; event.data.fd < 3; ++event.data.fd) epoll_ctl(epoll, EPOLL_CTL_ADD, eventfd(1, 0), &event);
    for (int turn = 0; turn < 5 && epoll_wait(epoll, &event, 1, 0) == 1; ++turn) printf("%d\n", event.data.fd);
}

static void orphan(void) {
    int ends[2];
    char byte = 0;
    if (pipe(ends) != 0 || fork() != 0) _exit(read(ends[0], &byte, 1) != 1);
    signal(SIGTERM, report_and_exit);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (write(ends[1], &byte, 1) == 1) sleep(3);
}

static void interfaces(void) {
    struct ifaddrs* one = NULL;
    for (getifaddrs(&one); one != NULL; one = one->ifa_next) {
        if (strcmp(one->ifa_name, "lo") == 0 && one->ifa_addr->sa_family == AF_INET)
            puts(inet_ntoa(((struct sockaddr_in*)one->ifa_addr)->sin_addr));
    }
}

static void bind_twice(void) {
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    const int server = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(server, (void*)&address, size) != 0 || listen(server, 1) != 0) return;
    getsockname(server, (void*)&address, &size);
    const int result = bind(socket(AF_INET, SOCK_STREAM, 0), (void*)&address, size);
    printf("%s %d\n", inet_ntoa(address.sin_addr), result == 0 ? 0 : errno);
}

static const struct {
    const char* name;
    void (*run)(void);
} cases[] = {{"rdrand", rdrand}, {"spin", spin}, {"blocked-fault", blocked_fault}, {"unblocked-signal", unblocked_signal},
             {"ignored-signal", ignored_signal}, {"robust-mutex", robust_mutex}, {"partial-read", partial_read},
             {"large-write", large_write}, {"fair-epoll", fair_epoll}, {"orphan", orphan}, {"interfaces", interfaces},
             {"bind", bind_twice}};

int main(int count, char** words) {
    setbuf(stdout, NULL);
    if (count == 1) print_machine(0);
    for (size_t at = 0; count > 1 && at < sizeof cases / sizeof *cases; ++at) {
        if (strcmp(words[1], cases[at].name) == 0) cases[at].run();
    }
    return 0;
}
