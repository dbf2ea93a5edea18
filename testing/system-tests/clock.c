// Preloaded into a node by cluster-faults: its wall clock is 400 days ahead while the file AHEAD exists.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    static int (*original)(clockid_t, struct timespec *);
    if (!original) original = dlsym(RTLD_NEXT, "clock_gettime");
    int result = original(clock, time);
    if (clock == CLOCK_REALTIME && access(AHEAD, F_OK) == 0) time->tv_sec += 400 * 86400;
    return result;
}
