"""The table of the README: loads of the other tables, with the default settings of both brokers."""
import signal

from harness import load
from harness.cluster import KAFKA, MILLRACE
from harness.table import THROUGHPUT, Row, Step, Table

from . import failover, produce, replication, startup


def warm_up(cluster):
    """After the start was measured."""
    load.warm_up(cluster)
    return ()


TABLE = Table(
    "Headline figures",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], startup.start_and_restart, warm_up, produce.java_16k, produce.ack_latency,
          produce.large_batch, produce.small_batch),
     Step([KAFKA, MILLRACE], replication.saturated, replication.latency,
          failover.fault("kill", signal.SIGKILL, rounds=1), nodes=3, warm=True)],
    [Row("one 1 KiB record per request", "1k", *THROUGHPUT),
     Row("Java producer, 16 KiB batches", "java16k", *THROUGHPUT),
     Row("one batch of 64 KiB per request", "64k", *THROUGHPUT),
     Row("5,000 records a second", "ack", "p50 to the acknowledgement, ms", "ack_p50_ms"),
     Row("three nodes, 64 KiB batches", "saturated", *THROUGHPUT),
     Row("three nodes, 500 records a second", "paced", "p99 to the acknowledgement, ms", "ack_p99_ms"),
     Row("three nodes, a leader killed", "kill", "writes blocked, median, s", "median_s"),
     Row("start on existing data", "existing", *startup.FIRST_RECORD),
     Row("idle node", "empty", "resident MB", "rss_mb")])
