"""From the spawn of the process to the first acknowledged record, and the memory of an idle node."""
import signal
import time

from harness import load, system
from harness.cluster import KAFKA, MILLRACE
from harness.table import Row, Step, Table

IDLE_S = 8
FIRST_RECORD = "s until the first acknowledged record", "first_ack_s"


def start_and_restart(cluster):
    """Has to be the first measurement of its step."""
    time.sleep(cluster.options.seconds(IDLE_S))
    yield "empty", {"first_ack_s": cluster.first_ack_s, "rss_mb": system.resident_mb(cluster.pids)}
    cluster.end(0, signal.SIGTERM)
    load.wait_until_quiet(cluster)
    yield "existing", {"first_ack_s": cluster.start("--keep")}


TABLE = Table(
    "Start-up and memory",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], start_and_restart)],
    [Row("start on existing data", "existing", *FIRST_RECORD),
     Row("start on an empty data directory", "empty", *FIRST_RECORD),
     Row("idle node", "empty", "resident MB", "rss_mb")])
