/* Prints what it can learn about the real machine without a library, or misbehaves as told. */
#include <immintrin.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <x86intrin.h>

int main(int count, char** words) {
    if (count > 1 && strcmp(words[1], "spin") == 0) {
        for (volatile int is_set = 0; !is_set;) {}
    }
    unsigned long long random = 0;
    if (count > 1 && strcmp(words[1], "rdrand") == 0) _rdrand64_step(&random);
    printf("%llu %llu %p %p %lu\n", __rdtsc(), random, malloc(1), (void*)&random,
           *(unsigned long*)getauxval(AT_RANDOM));
    return 0;
}
