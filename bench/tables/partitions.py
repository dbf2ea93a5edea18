"""Many partitions on one node: their cost for a producer, at rest, and for a restart after a crash."""
import os
import signal
import time

from harness import load, system
from harness.cluster import KAFKA, MILLRACE
from harness.load import ALL, KIB, RECORDS_IN_64_KIB
from harness.table import Row, Step, Table

FEW, SOME, MANY = 12, 100, 2000
AT_REST, PER_TOPIC = 10_000, 1000  # Kafka refuses a request for more than about 10,000 partitions
RESTART_GB = 20
SATURATED = {
    "1k": {"conns": 8, "window": 16, "acks": ALL, "seconds": 6},
    "64k": {"conns": 2, "window": 4, "acks": ALL, "records": RECORDS_IN_64_KIB, "requests": 31_000, "seconds": 24},
}


def on_partitions(cluster, partitions, generator, settings=None, **arguments):
    most = cluster.options.count(MANY)
    return load.on_new_topic(cluster, min(partitions, most), generator, settings, spread=most, **arguments)


def producing(cluster):
    for batch, arguments in SATURATED.items():
        on_partitions(cluster, FEW, load.produce, **arguments)  # warms up the code and the page cache for this load
        for partitions in (FEW, SOME, MANY):
            yield f"{batch}_{partitions}", on_partitions(cluster, partitions, load.produce, **arguments)
    for partitions in (FEW, MANY):
        yield f"paced_{partitions}", on_partitions(cluster, partitions, load.paced, conns=4, rate=2000, seconds=8)


def cost_of_syncing(cluster):
    """Compares topics of both durabilities in the same run of the broker."""
    for partitions in (FEW, MANY):
        for batch, rate, size in (("1k", 500, KIB), ("64k", 50, RECORDS_IN_64_KIB * KIB)):
            cached, synced = (on_partitions(cluster, partitions, load.paced, {"durability": durability}, conns=4,
                                            rate=rate, size=size, seconds=8) for durability in ("page-cache", "fsync"))
            added = {key: synced[key] - cached[key] for key in ("ack_p50_ms", "ack_p99_ms")}
            yield f"added_{batch}_{partitions}", added


def create_topics(cluster):
    """Returns the names of the topics, and the number of partitions of each."""
    partitions = cluster.options.count(PER_TOPIC)
    return [cluster.create_topic(partitions) for _ in range(AT_REST // PER_TOPIC)], partitions


def at_rest(cluster):
    system.wait_for_inodes()
    load.wait_until_quiet(cluster)
    began = time.monotonic()
    create_topics(cluster)
    yield "rest", {"usable_s": time.monotonic() - began}
    load.wait_until_quiet(cluster)
    yield "rest", {"rss_mb": system.resident_mb(cluster.pids), "files": len(os.listdir(f"/proc/{cluster.pids[0]}/fd"))}
    began = time.monotonic()
    cluster.end(0, signal.SIGTERM)
    yield "rest", {"stop_s": time.monotonic() - began}


def restart(cluster):
    """Fails if an acknowledged record is missing: only the process has crashed, not the machine."""
    system.require_disk_space(cluster.options.count(1000 * RESTART_GB) / 1000)
    topics, partitions = create_topics(cluster)
    unread = {}
    for topic in topics:
        load.fill(cluster, topic, RESTART_GB / len(topics))
        unread[topic] = cluster.write_to_each(topic, partitions)
    system.wait_for_inodes()
    cluster.end(0)
    load.wait_until_quiet(cluster)
    system.drop_from_page_cache(path for topic in (*topics, "first") for path in cluster.partition_directories(topic))
    yield "restart", {"first_ack_s": cluster.start("--keep"), "disk_read_MB": system.disk_read_mb(cluster.pids[0])}
    system.until(lambda: read_last_records(cluster, unread), 600, "the last record of every partition")
    yield "restart", {"readable_s": system.age_s(cluster.pids[0])}


def read_last_records(cluster, unread):
    """Removes from {topic: {partition: last offset}} what has the right end offset and can be fetched."""
    with cluster.connect() as connection:
        for topic, offsets in unread.items():
            ends = connection.end_offsets(topic, offsets) if offsets else {}
            complete = {partition: end - 1 for partition, end in ends.items() if end - 1 == offsets[partition]}
            for partition, size in (connection.fetch(topic, complete) if complete else {}).items():
                if size:
                    del offsets[partition]
    return not any(unread.values())


TABLE = Table(
    "Many partitions",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], producing, warm=True),
     Step([MILLRACE], cost_of_syncing, warm=True),
     Step([MILLRACE], at_rest),
     Step([MILLRACE], restart)],
    [Row("1 KiB batches to 12; 100; 2,000 partitions", "1k_12 1k_100 1k_2000", "MB/s", "MB_per_s"),
     Row("the same", "1k_12 1k_100 1k_2000", "CPU s per GB", "cpu_s_per_GB"),
     Row("64 KiB batches to 12; 100; 2,000 partitions", "64k_12 64k_100 64k_2000", "MB/s", "MB_per_s"),
     Row("the same", "64k_12 64k_100 64k_2000", "CPU s per GB", "cpu_s_per_GB"),
     Row("2,000 requests a second to 12; 2,000 partitions", "paced_12 paced_2000", "p99 to the acknowledgement, ms",
         "ack_p99_ms"),
     Row("500 requests of 1 KiB a second to 12; 2,000 partitions", "added_1k_12 added_1k_2000",
         "p99 added by syncing, ms", "ack_p99_ms"),
     Row("50 requests of 64 KiB a second to 12; 2,000 partitions", "added_64k_12 added_64k_2000",
         "p99 added by syncing, ms", "ack_p99_ms"),
     Row("10,000 partitions", "rest", "s until all have a record; s for a clean shutdown", "usable_s", "stop_s"),
     Row("the same, idle", "rest", "resident MB; open files", "rss_mb", "files"),
     Row("the same with 20 GB, restart after `kill -9` with an empty page cache", "restart",
         "s until a record is acknowledged; until all partitions are read", "first_ack_s", "readable_s")])
