"""Messages over the REST API, which Kafka does not have."""
from harness.cluster import MILLRACE
from harness.load import Program
from harness.table import Row, Step, Table

WARM_UP_REQUESTS, SECONDS, LONG_POLLS = 40_000, 5, 10_000
SINGLE_JOBS, BATCHED_JOBS = 50_000, 1_000_000
RATE = "messages per CPU second", "per_cpu_s"


def messages(cluster):
    options = cluster.options
    with Program("HttpLoad", cluster.http_port(), cluster.pids[0], cluster.create_topic(1),
                 options.count(WARM_UP_REQUESTS), options.seconds(SECONDS), options.count(LONG_POLLS)) as program:
        for name in ("single", "batches", "read", "polls"):
            yield name, program.result()


def workers(cluster):
    options = cluster.options
    with Program("HttpWorkers", cluster.http_port(), cluster.pids[0], options.count(SINGLE_JOBS),
                 options.count(BATCHED_JOBS)) as program:
        for name in ("jobs_single", "jobs_batches"):
            yield name, program.result()


TABLE = Table(
    "REST API",
    [MILLRACE.column],
    [Step([MILLRACE], messages), Step([MILLRACE], workers)],
    [Row("1 KiB messages, written singly; in batches of 1,000", "single batches", *RATE),
     Row("read in batches of 1,000", "read", *RATE),
     Row("share group: 100 B messages, received and accepted singly; in batches of 500", "jobs_single jobs_batches",
         *RATE),
     Row("10,000 waiting long polls", "polls", "added memory, MiB", "added_MiB")])
