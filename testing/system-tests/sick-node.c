// Preloaded into a node by sick-node, which defines NODE, its number, and SLOW, the name of a file.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SYNC_DELAY_US = 800000 };

// Syncs are slow while the file SLOW exists.
static int sync_with(long call, int descriptor) {
    if (access(SLOW, F_OK) == 0) usleep(SYNC_DELAY_US);
    return syscall(call, descriptor);
}

int fsync(int descriptor) { return sync_with(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return sync_with(SYS_fdatasync, descriptor); }

// A library cannot delay asynchronous syncs. When io_setup fails, Millrace calls the functions above instead.
__attribute__((constructor)) static void refuse_io_setup(void) {
    struct sock_filter rules[] = {
        {.code = BPF_LD | BPF_W | BPF_ABS, .k = offsetof(struct seccomp_data, nr)},
        {.code = BPF_JMP | BPF_JEQ, .k = SYS_io_setup, .jt = 1},
        {.code = BPF_RET, .k = SECCOMP_RET_ALLOW},
        {.code = BPF_RET, .k = SECCOMP_RET_ERRNO | ENOSYS},
    };
    struct sock_fprog filter = {.len = sizeof rules / sizeof *rules, .filter = rules};
    if (syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &filter)) err(1, "seccomp");
}

// All nodes listen on 127.0.0.1. Their connections come from 127.0.1.NODE, so that a firewall can tell them apart.
int connect(int descriptor, const struct sockaddr *target, socklen_t length) {
    in_addr_t source = htonl(0x7f000100 + NODE);
    struct sockaddr_in plain = {.sin_family = AF_INET, .sin_addr.s_addr = source};
    struct sockaddr_in6 mapped = {.sin6_family = AF_INET6, .sin6_addr.s6_addr32 = {0, 0, htonl(0xffff), source}};
    if (target->sa_family == AF_INET) bind(descriptor, &plain, sizeof plain);
    if (target->sa_family == AF_INET6) bind(descriptor, &mapped, sizeof mapped);
    return syscall(SYS_connect, descriptor, target, length);
}
