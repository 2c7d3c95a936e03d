// The least CPU time that receiving, checking and storing a gigabyte costs on this machine.
//
//   cc -O3 -msse4.2 floor.c -o floor && ./floor MODE DIR [GB]
//
// MODE is null (receive), crc (also CRC-32C), buf (also write to six files through the page cache),
// or another way to write: prealloc, direct, dontneed.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <nmmintrin.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static double now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec + t.tv_nsec * 1e-9;
}

static double tv(struct timeval t) {
    return t.tv_sec + t.tv_usec * 1e-6;
}

int main(int c, char** v) {
    const char* m = v[1];
    size_t gb = c > 3 ? atol(v[3]) : 3, chunk = 128 << 10,
           total = gb * 1000000000ull / chunk * chunk;
    int l = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    bind(l, (void*)&a, sizeof a);
    listen(l, 1);
    socklen_t n = sizeof a;
    getsockname(l, (void*)&a, &n);
    pid_t p = fork();
    if (!p) {
        int s = socket(AF_INET, SOCK_STREAM, 0);
        connect(s, (void*)&a, sizeof a);
        char* b = aligned_alloc(4096, chunk);
        memset(b, 7, chunk);
        for (size_t d = 0; d < total;) {
            ssize_t r = write(s, b, chunk);
            if (r <= 0) _exit(1);
            d += r;
        }
        _exit(0);
    }
    int s = accept(l, 0, 0);
    char path[256];
    int f[6] = {0};
    if (strcmp(m, "null") && strcmp(m, "crc"))
        for (int i = 0; i < 6; i++) {
            snprintf(path, 256, "%s/floor%d", v[2], i);
            f[i] =
                open(path, O_CREAT | O_TRUNC | O_RDWR | (strcmp(m, "direct") ? 0 : O_DIRECT), 0644);
            if (!strcmp(m, "prealloc") || !strcmp(m, "direct"))
                posix_fallocate(f[i], 0, total / 6 + chunk);
        }
    char* b = aligned_alloc(4096, chunk);
    memset(b, 1, chunk);
    size_t off[6] = {0}, drop[6] = {0};
    uint64_t sink = 0;
    struct rusage r0, r1;
    getrusage(RUSAGE_SELF, &r0);
    double t = now();
    int i = 0;
    for (size_t d = 0; d < total; d += chunk) {
        for (size_t g = 0; g < chunk;) {
            ssize_t r = read(s, b + g, chunk - g);
            if (r <= 0) return 1;
            g += r;
        }
        if (strcmp(m, "null")) {
            uint64_t h = 0;
            for (size_t k = 0; k < chunk; k += 8) h = _mm_crc32_u64(h, *(uint64_t*)(b + k));
            sink += h;
        }
        if (f[0]) {
            if (pwrite(f[i], b, chunk, off[i]) != (ssize_t)chunk) {
                perror("pwrite");
                return 1;
            }
            off[i] += chunk;
            if (!strcmp(m, "dontneed") && off[i] - drop[i] >= (16 << 20)) {
                sync_file_range(f[i], drop[i], off[i] - drop[i], SYNC_FILE_RANGE_WRITE);
                if (drop[i] >= (32 << 20))
                    posix_fadvise(f[i], 0, drop[i] - (32 << 20), POSIX_FADV_DONTNEED);
                drop[i] = off[i];
            }
            i = (i + 1) % 6;
        }
    }
    getrusage(RUSAGE_SELF, &r1);
    double w = now() - t;
    printf("%-9s user %.2f sys %.2f total %.2f s/GB, %.0f MB/s (%lu)\n", m,
           (tv(r1.ru_utime) - tv(r0.ru_utime)) / (total / 1e9),
           (tv(r1.ru_stime) - tv(r0.ru_stime)) / (total / 1e9),
           (tv(r1.ru_utime) - tv(r0.ru_utime) + tv(r1.ru_stime) - tv(r0.ru_stime)) / (total / 1e9),
           total / 1e6 / w, sink % 7);
    for (int k = 0; k < 6; k++)
        if (f[k]) {
            close(f[k]);
            snprintf(path, 256, "%s/floor%d", v[2], k);
            unlink(path);
        }
    waitpid(p, 0, 0);
    return 0;
}
