// volume LATENCY_US OPERATIONS_PER_S BYTES_PER_S SIZE_BYTES FILE: mounts a file in memory at FILE that responds like a
// cloud volume, and runs until it is unmounted. Flushes are free, as on a disk without a write cache.
// Build: cc -O2 -o volume volume.c -lfuse3 -lm -pthread
#define FUSE_USE_VERSION 31
#include <fuse3/fuse.h>
#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const double BURST_S = 0.05;                   // for so long, unused capacity is saved up
static const double MAX_OPERATION_BYTES = 256 << 10;  // a larger request counts as several operations

static char *data;
static double latency_us, operations_per_s, bytes_per_s, size_bytes;
static double operations_due_s, bytes_due_s;
static pthread_mutex_t due_lock = PTHREAD_MUTEX_INITIALIZER;

static void delay(size_t bytes) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    double now_s = time.tv_sec + time.tv_nsec / 1e9;
    pthread_mutex_lock(&due_lock);
    operations_due_s = fmax(operations_due_s, now_s - BURST_S) + ceil(bytes / MAX_OPERATION_BYTES) / operations_per_s;
    bytes_due_s = fmax(bytes_due_s, now_s - BURST_S) + bytes / bytes_per_s;
    double queued_s = fmax(0, fmax(operations_due_s, bytes_due_s) - now_s);
    pthread_mutex_unlock(&due_lock);
    usleep(queued_s * 1e6 + latency_us);
}

static int on_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
    *status = (struct stat){.st_mode = S_IFREG | 0600, .st_nlink = 1, .st_size = size_bytes};
    return 0;
}

static int on_read(const char *path, char *target, size_t bytes, off_t position, struct fuse_file_info *file) {
    delay(bytes);
    memcpy(target, data + position, bytes);
    return bytes;
}

static int on_write(const char *path, const char *source, size_t bytes, off_t position, struct fuse_file_info *file) {
    delay(bytes);
    memcpy(data + position, source, bytes);
    return bytes;
}

int main(int argc, char **argv) {
    if (argc != 6) return 2;
    latency_us = atof(argv[1]);
    operations_per_s = atof(argv[2]);
    bytes_per_s = atof(argv[3]);
    size_bytes = atof(argv[4]);
    data = mmap(NULL, size_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (data == MAP_FAILED) return 1;
    static struct fuse_operations operations = {.getattr = on_getattr, .read = on_read, .write = on_write};
    char *arguments[] = {argv[0], "-f", "-omax_threads=32,max_idle_threads=32", argv[5], NULL};
    return fuse_main(4, arguments, &operations, NULL);
}
