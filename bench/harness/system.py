"""What Linux tells about processes and files, and waiting for conditions."""
import contextlib
import os
import re
import resource
import shutil
import time
from pathlib import Path

from .tools import SCRATCH, log

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
QUIET_CORES = 0.25
RESERVED_GB = 15  # always stay free on the disk
MANY_FILES = 2000
INODE_REUSE_S = 65
MANY_DELETED = SCRATCH / ".many-deleted"
REPORTED_KIB = Path("/sys/module/page_reporting/parameters/reported_kib")
REPORTING_DELAY_S, REPORTING_LIMIT_S = 2.2, 30


class Failed(Exception):
    """A measurement has no result; the text says why."""


def until(condition, limit_s, what, every_s=0.02):
    """Waits for condition() to become true, and returns what it returned. A lost connection counts as false."""
    deadline = time.monotonic() + limit_s
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if value := condition():
                return value
        time.sleep(every_s)
    raise Failed(f"{what}: not within {limit_s:.0f} s")


# ---- processes

def _stat(pid):
    """The fields of /proc/PID/stat, from the third on."""
    return Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()


def is_alive(pid):
    try:
        return _stat(pid)[0] != "Z" or len(os.listdir(f"/proc/{pid}/task")) > 1
    except OSError:
        return False


def cpu_s(pids):
    """User and system time of all threads, including those that have ended."""
    return sum(int(fields[11]) + int(fields[12]) for fields in map(_stat, pids)) / TICKS_PER_SECOND


def cpu_without_jit_s(pid):
    """The CPU time of a JVM to the nanosecond, less that of its compiler threads, which must not end."""
    compilers_ns = 0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # another thread has ended
            if "CompilerThre" in (thread / "comm").read_text():
                compilers_ns += int((thread / "schedstat").read_text().split()[0])
    process_clock = ~pid << 3 | 2  # as clock_getcpuclockid computes it
    return time.clock_gettime(process_clock) - compilers_ns / 1e9


def age_s(pid):
    """The time since the process was spawned, in steps of 10 ms."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) - int(_stat(pid)[19]) / TICKS_PER_SECOND


def resident_mb(pids):
    return sum(int(re.search(r"VmRSS:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) for pid in pids) / 1024


def disk_read_mb(pid):
    return int(re.search(r"^read_bytes: (\d+)", Path(f"/proc/{pid}/io").read_text(), re.M)[1]) / 1e6


def _machine_cpu_s():
    user, nice, kernel, _idle, _iowait, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + kernel + irq + softirq) / TICKS_PER_SECOND


class CpuWindow:
    """The CPU time of brokers, clients and all other processes, from now until close().

    Clients are this script, its child processes that end in the window, and `client_pids`.
    """

    def __init__(self, broker_pids, client_pids=()):
        self.broker_pids, self.client_pids = broker_pids, client_pids
        self.before = self._read()

    def close(self):
        wall, broker, client, machine = (after - before for after, before in zip(self._read(), self.before))
        return {"wall_s": wall, "broker_cpu_s": broker, "broker_cores": broker / wall, "client_cpu_s": client,
                "machine_cpu_s": machine - client, "other_cores": max(0.0, machine - broker - client) / wall}

    def _read(self):
        usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
        client = sum(usage.ru_utime + usage.ru_stime for usage in usages) + cpu_s(self.client_pids)
        return time.monotonic(), cpu_s(self.broker_pids), client, _machine_cpu_s()


def wait_until_quiet(limit_s):
    """Writes dirty pages to the disk, and waits until the machine is nearly idle, or for `limit_s`."""
    os.sync()
    deadline = time.monotonic() + limit_s
    while time.monotonic() < deadline:
        before = _machine_cpu_s()
        time.sleep(0.4)
        if _machine_cpu_s() - before < 0.4 * QUIET_CORES:
            return


def wait_for_page_reporting():
    """Waits until a virtual machine has returned its freed memory to the host, if the kernel tells. That begins two
    seconds after a deletion, and can stop all cores for 30 ms at a time, which would decide a p99."""
    deadline, reported = time.monotonic() + REPORTING_LIMIT_S, None
    while REPORTED_KIB.exists() and time.monotonic() < deadline and reported != (reported := REPORTED_KIB.read_text()):
        time.sleep(REPORTING_DELAY_S)


# ---- files

def require_disk_space(gigabytes):
    free = shutil.disk_usage(SCRATCH).free / 1e9
    if free < gigabytes + RESERVED_GB:
        raise Failed(f"{free:.0f} GB are free in {SCRATCH}, but {gigabytes + RESERVED_GB:.0f} GB are required")


def bytes_on_disk(directories):
    total = 0
    for path in _files(directories):
        with contextlib.suppress(FileNotFoundError):  # the broker has deleted it
            total += path.stat().st_blocks * 512
    return total


def drop_from_page_cache(directories):
    """Dirty pages stay, so sync first."""
    for path in _files(directories):
        with contextlib.suppress(FileNotFoundError), open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def _files(directories):
    return (path for directory in directories for path in directory.iterdir() if path.is_file())


def remove(directory):
    """Deletes a directory. If it had many files, remembers the time for wait_for_inodes()."""
    if directory.exists():
        files = sum(len(names) for _, _, names in os.walk(directory))
        shutil.rmtree(directory)
        if files > MANY_FILES:
            os.sync()
            MANY_DELETED.touch()


def wait_for_inodes():
    """Waits until a minute has passed since many files were deleted. Before that, ext4 without a journal does not
    reuse their inodes, and its search for free inodes triples the time that it takes to create many partitions."""
    wait_s = MANY_DELETED.stat().st_mtime + INODE_REUSE_S - time.time() if MANY_DELETED.exists() else 0
    if wait_s > 0:
        log(f"    waiting {wait_s:.0f} s, because many files were deleted")
        time.sleep(wait_s)
