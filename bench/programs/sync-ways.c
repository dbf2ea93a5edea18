// Measures ways to make appends to many files durable, for docs/decisions/0014. Built and run by bench/sync-ways.
//   sync-ways DIR WAY FILES BYTES ROUNDS [THREADS] [early]
// A round appends BYTES to each of FILES files and then makes all of that durable:
//   append    fdatasync of each file
//   reserve   fdatasync of each file, whose blocks are reserved (fallocate with FALLOC_FL_KEEP_SIZE)
//   prealloc  fdatasync of each file, whose blocks were written before
//   aio       like append, but the kernel syncs the files in parallel (io_submit with IOCB_CMD_FDSYNC)
//   aio-reserve  like aio, with reserved blocks
//   dsync     the writes themselves wait until they are durable (pwritev2 with RWF_DSYNC)
//   wal       copies the bytes to one preallocated file, and syncs that
//   direct    like wal, but with O_DIRECT
//   twice     like wal; meanwhile a thread syncs the files whenever half of the copies are full, as the product does
//   syncfs    one syncfs of the whole file system
// THREADS threads do that for the files in parallel (append, reserve, prealloc, dsync). With early, the system is told
// to write the bytes right after each append (sync_file_range).
// Prints the time from the end of the writes until everything is durable, throughput, CPU, and the time of a final sync
// of all files (which a write-ahead log still needs at some point).
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { BLOCK = 4096, CHUNK = 1 << 20, WAL_BYTES = 256 << 20, ENTRY = 32 };

static int files, threads = 1, isDsync, *fd;
static size_t bytes, position;
static char *data;
static atomic_int nextFile, unsyncedHalves;
static atomic_bool isOver;
static pthread_barrier_t begin, end;

static double now(void) { struct timespec t; clock_gettime(CLOCK_MONOTONIC, &t); return t.tv_sec + t.tv_nsec / 1e9; }
static double cpu(void) {
    struct rusage r; getrusage(RUSAGE_SELF, &r);
    return r.ru_utime.tv_sec + r.ru_stime.tv_sec + (r.ru_utime.tv_usec + r.ru_stime.tv_usec) / 1e6;
}
static void die(const char *what) { perror(what); exit(1); }
static int ascending(const void *a, const void *b) { double x = *(double *)a, y = *(double *)b; return x < y ? -1 : x > y; }

static void fill(int file, size_t size) {
    static char zeros[CHUNK];
    for (size_t at = 0; at < size; at += CHUNK) {
        size_t n = size - at < CHUNK ? size - at : CHUNK;
        if (pwrite(file, zeros, n, at) != (ssize_t)n) die("fill");
    }
}

// Makes the appends to the files durable that no other thread has taken.
static void syncFiles(void) {
    for (int i; (i = atomic_fetch_add(&nextFile, 1)) < files;) {
        struct iovec all = {data, bytes};
        if (isDsync ? pwritev2(fd[i], &all, 1, position, RWF_DSYNC) != (ssize_t)bytes : fdatasync(fd[i])) die("sync");
    }
}
static void *worker(void *unused) {
    while (pthread_barrier_wait(&begin), !isOver) { syncFiles(); pthread_barrier_wait(&end); }
    return unused;
}
static void syncInParallel(void) {
    atomic_store(&nextFile, 0);
    if (threads > 1) pthread_barrier_wait(&begin);
    syncFiles();
    if (threads > 1) pthread_barrier_wait(&end);
}

static void syncWithAio(void) {
    static aio_context_t context;
    static struct iocb *requests, **pointers;
    static struct io_event *events;
    if (!context) {
        if (syscall(SYS_io_setup, files, &context)) die("io_setup");
        requests = calloc(files, sizeof *requests), pointers = calloc(files, sizeof *pointers), events = calloc(files, sizeof *events);
    }
    for (int i = 0; i < files; i++) {
        requests[i] = (struct iocb){.aio_fildes = fd[i], .aio_lio_opcode = IOCB_CMD_FDSYNC};
        pointers[i] = &requests[i];
    }
    for (int n = 0, k; n < files; n += k) if ((k = syscall(SYS_io_submit, context, files - n, pointers + n)) <= 0) die("io_submit");
    if (syscall(SYS_io_getevents, context, files, files, events, NULL) != files) die("io_getevents");
    for (int i = 0; i < files; i++) if (events[i].res) die("aio");
}

// Syncs all files for each half of the write-ahead log that is full.
static void *reclaimer(void *unused) {
    while (!isOver) {
        if (!unsyncedHalves) { usleep(200); continue; }
        for (int i = 0; i < files; i++) if (fdatasync(fd[i])) die("sync");
        unsyncedHalves--;
    }
    return unused;
}

int main(int argc, char **argv) {
    if (argc < 6) { fprintf(stderr, "usage: sync-ways DIR WAY FILES BYTES ROUNDS [THREADS] [early]\n"); return 2; }
    const char *dir = argv[1], *way = argv[2];
    int rounds = atoi(argv[5]), isDirect = !strcmp(way, "direct"), isTwice = !strcmp(way, "twice"),
        isWal = isDirect || isTwice || !strcmp(way, "wal"), isEarly = argc > 7 && !strcmp(argv[7], "early");
    files = atoi(argv[3]);
    bytes = atol(argv[4]);
    if (argc > 6) threads = atoi(argv[6]);
    isDsync = !strcmp(way, "dsync");
    char path[4096], *copy = aligned_alloc(BLOCK, (bytes + ENTRY) * files / BLOCK * BLOCK + 2 * BLOCK);
    int wal = -1;
    double *took = malloc(sizeof *took * rounds);
    data = malloc(bytes);
    fd = malloc(sizeof *fd * files);
    memset(data, 'x', bytes);
    for (int i = 0; i < files; i++) {
        snprintf(path, sizeof path, "%s/file%d", dir, i);
        if ((fd[i] = open(path, O_CREAT | O_TRUNC | O_RDWR, 0600)) < 0) die(path);
        if (!strcmp(way, "prealloc")) fill(fd[i], bytes * rounds);
        if (strstr(way, "reserve") && fallocate(fd[i], FALLOC_FL_KEEP_SIZE, 0, bytes * rounds)) die("fallocate");
    }
    if (isWal) {
        snprintf(path, sizeof path, "%s/wal", dir);
        if ((wal = open(path, O_CREAT | O_TRUNC | O_RDWR, 0600)) < 0) die(path);
        fill(wal, WAL_BYTES);
        if (isDirect) {
            close(wal);
            if ((wal = open(path, O_RDWR | O_DIRECT)) < 0) die(path);
        }
    }
    sync();

    pthread_t thread;
    pthread_barrier_init(&begin, NULL, threads);
    pthread_barrier_init(&end, NULL, threads);
    for (int i = 1; i < threads; i++) pthread_create(&thread, NULL, worker, NULL);
    if (isTwice) pthread_create(&thread, NULL, reclaimer, NULL);

    double start = now(), startCpu = cpu();
    size_t walAt = 0;
    for (int r = 0; r < rounds; r++) {
        position = bytes * r;
        for (int i = 0; i < files && !isDsync; i++) {
            if (pwrite(fd[i], data, bytes, position) != (ssize_t)bytes) die("write");
            if (isEarly && sync_file_range(fd[i], position, bytes, SYNC_FILE_RANGE_WRITE)) die("sync_file_range");
        }
        double t = now();
        if (isWal) {
            size_t n = 0;
            for (int i = 0; i < files; i++, n += bytes + ENTRY) if (pread(fd[i], copy + n, bytes, position) < 0) die("read");
            n = (n + BLOCK - 1) / BLOCK * BLOCK;
            size_t half = walAt / (WAL_BYTES / 2);
            if (walAt + n > WAL_BYTES) walAt = 0;
            if (isTwice && walAt / (WAL_BYTES / 2) != half) {
                while (unsyncedHalves) usleep(100);
                unsyncedHalves++;
            }
            for (size_t done = 0; done < n;) {
                ssize_t k = pwrite(wal, copy + done, n - done, walAt + done);
                if (k <= 0) die("write");
                done += k;
            }
            walAt += n;
            if (fdatasync(wal)) die("sync");
        } else if (!strcmp(way, "syncfs")) {
            if (syncfs(fd[0])) die("syncfs");
        } else if (!strncmp(way, "aio", 3)) syncWithAio();
        else syncInParallel();
        took[r] = now() - t;
    }
    double seconds = now() - start, seconds_cpu = cpu() - startCpu, gb = (double)files * bytes * rounds / 1e9;
    double t = now();
    for (int i = 0; i < files; i++) fdatasync(fd[i]);
    double after = now() - t;
    qsort(took, rounds, sizeof *took, ascending);
    printf("{\"way\":\"%s\",\"threads\":%d,\"early\":%d,\"files\":%d,\"bytes\":%zu,\"p50_ms\":%.2f,\"p99_ms\":%.2f,"
           "\"MB_per_s\":%.0f,\"cpu_s_per_GB\":%.2f,\"files_after_ms\":%.1f}\n", way, threads, isEarly, files, bytes,
           took[rounds / 2] * 1e3, took[rounds * 99 / 100] * 1e3, gb * 1000 / seconds, seconds_cpu / gb, after * 1e3);
    for (int i = 0; i < files; i++) { snprintf(path, sizeof path, "%s/file%d", dir, i); unlink(path); }
    if (isWal) { snprintf(path, sizeof path, "%s/wal", dir); unlink(path); }
    return 0;
}
