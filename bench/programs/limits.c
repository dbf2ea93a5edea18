// What this machine can do without a broker: limits DIRECTORY MEGABYTES. Prints one line of JSON for each measurement.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { CHUNK = 1 << 20, PAGE = 4096, SYNCS = 1000, SENT_FILE_CHUNKS = 256, STREAM_FACTOR = 5 };

static char chunk[CHUNK];
static char path[4096];

static void die(const char *what) {
    perror(what);
    exit(1);
}

static double now_s(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec + t.tv_nsec / 1e9;
}

static double cpu_s(int who) {
    struct rusage r;
    getrusage(who, &r);
    return r.ru_utime.tv_sec + r.ru_stime.tv_sec + (r.ru_utime.tv_usec + r.ru_stime.tv_usec) / 1e6;
}

// A new file of `count` writes. It has no name, so closing it releases its pages.
static int written_file(size_t count, size_t bytes) {
    int file = open(path, O_CREAT | O_RDWR | O_TRUNC, 0600);
    if (file < 0 || unlink(path)) die(path);
    for (size_t i = 0; i < count; i++)
        if (write(file, chunk, bytes) != (ssize_t)bytes) die("write");
    return file;
}

static void measure_writes(const char *name, size_t chunks, bool syncs) {
    double began = now_s(), cpu = cpu_s(RUSAGE_SELF), gb = chunks * (CHUNK / 1e9);
    int file = written_file(chunks, CHUNK);
    if (syncs && fdatasync(file)) die("fdatasync");
    printf("{\"name\":\"%s\",\"MB_per_s\":%.0f,\"cpu_s_per_GB\":%.3f}\n", name, 1000 * gb / (now_s() - began),
           (cpu_s(RUSAGE_SELF) - cpu) / gb);
    close(file);
}

// Sends from `file` with sendfile, or from memory if `file` is negative.
static void send_all(struct sockaddr_in *address, int file, size_t total) {
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(peer, (void *)address, sizeof *address)) die("connect");
    for (size_t sent = 0; sent < total;) {
        off_t position = sent % ((size_t)SENT_FILE_CHUNKS * CHUNK);
        ssize_t n = file >= 0 ? sendfile(peer, file, &position, CHUNK) : send(peer, chunk, CHUNK, 0);
        if (n <= 0) die("send");
        sent += n;
    }
}

// One loopback connection between two processes. The receiver copies the bytes, or discards them in the kernel.
static void measure_stream(const char *name, int file, size_t chunks, bool copies) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (void *)&address, length) || listen(listener, 1)) die("listen");
    getsockname(listener, (void *)&address, &length);
    double began = now_s(), receiver = cpu_s(RUSAGE_SELF), sender = cpu_s(RUSAGE_CHILDREN), gb = 0;
    fflush(stdout);
    if (!fork()) {
        send_all(&address, file, chunks * CHUNK);
        _exit(0);
    }
    int peer = accept(listener, NULL, NULL);
    for (ssize_t n; (n = recv(peer, chunk, CHUNK, copies ? 0 : MSG_TRUNC)) > 0;) gb += n / 1e9;
    double seconds = now_s() - began;
    wait(NULL);
    printf("{\"name\":\"%s\",\"MB_per_s\":%.0f,\"sender_cpu_s_per_GB\":%.3f,\"receiver_cpu_s_per_GB\":%.3f}\n", name,
           1000 * gb / seconds, (cpu_s(RUSAGE_CHILDREN) - sender) / gb, (cpu_s(RUSAGE_SELF) - receiver) / gb);
    close(peer);
    close(listener);
}

static int ascending(const void *a, const void *b) {
    double x = *(const double *)a, y = *(const double *)b;
    return (x > y) - (x < y);
}

// Syncs of one page that is overwritten, so that no metadata of the file changes: the fastest kind.
static void measure_syncs(void) {
    static double ms[SYNCS];
    int file = written_file(SYNCS, PAGE);
    fsync(file);
    for (int i = 0; i < SYNCS; i++) {
        if (pwrite(file, chunk, PAGE, (off_t)i * PAGE) != PAGE) die("write");
        double began = now_s();
        if (fdatasync(file)) die("fdatasync");
        ms[i] = 1000 * (now_s() - began);
    }
    qsort(ms, SYNCS, sizeof *ms, ascending);
    printf("{\"name\":\"sync\",\"p50_ms\":%.3f,\"p99_ms\":%.3f}\n", ms[SYNCS / 2], ms[SYNCS * 99 / 100]);
    close(file);
}

int main(int argc, char **argv) {
    if (argc != 3) {
        fputs("usage: limits DIRECTORY MEGABYTES\n", stderr);
        return 2;
    }
    snprintf(path, sizeof path, "%s/limits.data", argv[1]);
    size_t chunks = atol(argv[2]);
    memset(chunk, 'x', CHUNK);
    // A virtual machine may have returned its free memory to the host. The first write gets it back.
    measure_writes("first_write", chunks, false);
    measure_writes("write", chunks, false);
    measure_writes("write_and_sync", chunks, true);
    measure_syncs();
    measure_stream("send", -1, STREAM_FACTOR * chunks, true);
    int file = written_file(SENT_FILE_CHUNKS, CHUNK);
    measure_stream("sendfile", file, STREAM_FACTOR * chunks, true);
    measure_stream("sendfile_discarded", file, STREAM_FACTOR * chunks, false);
    return 0;
}
