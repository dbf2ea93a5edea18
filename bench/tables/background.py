"""The latency of clients while the node does other work: reading old records, compacting, deleting."""
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import load, system, tools
from harness.cluster import KAFKA, MILLRACE
from harness.system import Failed
from harness.table import END_TO_END_LATENCY, Row, Step, Table

PARTITIONS, RATE, TAIL_SECONDS = 12, 2000, 22
CACHED_GB, COLD_GB, DELETED_GB = 1, 6, 4
KEYS, VERSIONS, VALUE_BYTES, RECORD_BYTES = 1_000_000, 10, 100, 124
SETTLED_S = 25  # longer than the 15 s after which Kafka looks for logs to compact
COMPACTION_LIMIT_S = 600


# ---- a consumer at the end of a topic, beside a reader of old records

def readers(cluster):
    system.require_disk_space(CACHED_GB + COLD_GB)
    tail = cluster.create_topic(PARTITIONS)

    def produce_and_consume():
        return load.paced(cluster, tail, conns=2, rate=RATE, acks=1, seconds=TAIL_SECONDS, consume=True)

    yield "alone", load.undisturbed(cluster, produce_and_consume)
    for name, gigabytes in (("cached", CACHED_GB), ("cold", COLD_GB)):
        with cluster.topic(PARTITIONS) as old, ThreadPoolExecutor() as threads:
            written_mb = load.fill(cluster, old, gigabytes)["value_bytes"] / 1e6
            load.wait_until_quiet(cluster)
            if name == "cold":
                system.drop_from_page_cache(cluster.partition_directories(old))
            before_mb = system.disk_read_mb(cluster.pids[0])
            reader = threads.submit(load.fetch, cluster, old, conns=1, seconds=TAIL_SECONDS + 2)
            if name == "cold":
                threads.submit(keep_cold, cluster, old, written_mb, reader)
            figures = produce_and_consume() | {"reader_MB_per_s": reader.result()["MB_per_s"]}
            del figures["other_cores"]  # would count the reader
            yield name, figures | {"disk_read_MB": system.disk_read_mb(cluster.pids[0]) - before_mb}


def keep_cold(cluster, topic, size_mb, reader):
    """Drops the topic from the page cache whenever most of it has been read from the disk."""
    dropped_at_mb = system.disk_read_mb(cluster.pids[0])
    while not reader.done():
        time.sleep(0.2)
        if (read_mb := system.disk_read_mb(cluster.pids[0])) - dropped_at_mb > 0.8 * size_mb:
            system.drop_from_page_cache(cluster.partition_directories(topic))
            dropped_at_mb = read_mb


# ---- a producer beside compaction and deletion

def compaction(cluster):
    """Measures from the change of a topic's policy to `compact` until its size stops falling."""
    keys = cluster.options.count(KEYS)
    segment_bytes = max(1 << 20, keys * VERSIONS * RECORD_BYTES // 4 // 64)  # the active segment is not compacted
    keyed = cluster.create_topic(4, {"min.cleanable.dirty.ratio": 0.01, "delete.retention.ms": 0,
                                     "segment.bytes": segment_bytes})
    steady = cluster.create_topic(PARTITIONS)
    tools.output(*tools.java(tools.PROGRAMS / "Overwrite.java", cluster.bootstrap, keyed, keys, VERSIONS, VALUE_BYTES))
    load.wait_until_quiet(cluster)

    def window():
        return time.monotonic(), load.paced(cluster, steady, conns=2, rate=RATE, warmup=0.5, seconds=5.5)

    before = [window()[1] for _ in range(4)][1:]
    with SizeOnDisk(cluster.partition_directories(keyed)) as size:
        with cluster.connect() as connection:
            error, message = connection.set_topic_setting(keyed, "cleanup.policy", "compact")
        if error:
            raise Failed(f"cleanup.policy=compact: error {error} {message or ''}")
        windows = []
        system.until(lambda: windows.append(window()) or size.has_settled(cluster.options.seconds(SETTLED_S)),
                     COMPACTION_LIMIT_S, "compaction")
    during = [figures for began, figures in windows if began < size.unchanged_since()] or [windows[0][1]]
    producer_cores = statistics.median(figures["broker_cores"] for figures in before)
    yield "compaction", {
        "p99_before_ms": statistics.median(figures["ack_p99_ms"] for figures in before),
        "p99_during_ms": statistics.median(figures["ack_p99_ms"] for figures in during),
        "worst_p99_ms": max(figures["ack_p99_ms"] for figures in during),
        "first_release_s": size.first_shrunk() - size.began,
        "duration_s": size.unchanged_since() - size.began,
        "cpu_s": sum(figures["broker_cpu_s"] - producer_cores * figures["wall_s"] for figures in during)}


def deletion(cluster):
    """The targets remove the files of a deleted topic after one second. Only --json shows these figures."""
    old, steady = cluster.create_topic(4), cluster.create_topic(PARTITIONS)
    load.fill(cluster, old, DELETED_GB)

    def produce():
        return load.paced(cluster, steady, conns=2, rate=500, warmup=0.2, seconds=10)

    yield "before_deletion", load.undisturbed(cluster, produce)
    cluster.delete_topic(old)
    yield "during_deletion", produce()


class SizeOnDisk(threading.Thread):
    """Samples the size of directories."""

    def __init__(self, directories):
        super().__init__(daemon=True)
        self.directories, self.stopped, self.began = directories, threading.Event(), time.monotonic()
        self.samples = [(self.began, system.bytes_on_disk(directories))]

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stopped.set()
        self.join()

    def run(self):
        while not self.stopped.wait(0.25):
            self.samples.append((time.monotonic(), system.bytes_on_disk(self.directories)))

    def first_shrunk(self):
        return next(at for at, size in self.samples if size < 0.98 * self.samples[0][1])

    def unchanged_since(self):
        since, last = self.samples[-1]
        for at, size in reversed(self.samples):
            if abs(size - last) > 0.01 * last + (1 << 20):
                break
            since = at
        return since

    def has_settled(self, seconds):
        """Whether the directories have shrunk, and then kept their size for this long."""
        return self.samples[-1][1] < 0.9 * self.samples[0][1] and time.monotonic() - self.unchanged_since() > seconds


TABLE = Table(
    "Beside other work",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], readers, compaction, deletion, warm=True)],
    [Row("2,000 records a second, `acks=1`", "alone", *END_TO_END_LATENCY),
     Row("the same, while 1 GB is read from the page cache", "cached", *END_TO_END_LATENCY),
     Row("the same, while 6 GB are read from the disk", "cold", *END_TO_END_LATENCY),
     Row("that reader", "cold", "MB/s", "reader_MB_per_s"),
     Row("2,000 records a second, before; during a compaction", "compaction", "p99 to the acknowledgement, ms",
         "p99_before_ms", "p99_during_ms"),
     Row("that compaction: 1.2 GB, a million keys with ten versions each", "compaction",
         "s until space is released; until the end; CPU s", "first_release_s", "duration_s", "cpu_s")])
