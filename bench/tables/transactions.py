"""The cost and the latency of transactions, and exactly-once copying."""
from harness import load
from harness.cluster import COMPARED
from harness.load import ALL, Program
from harness.table import Row, Step, Table

PRODUCERS, RECORDS_PER_TRANSACTION, PARTITIONS, VALUE_BYTES = 4, 100, 4, 100
FULL_SPEED = 0  # as a rate
COPIED_RECORDS, COMMIT_INTERVAL_MS = 1_000_000, 100
COMMIT_LATENCY = "p50; p99 of a commit, ms", "commit_p50_ms", "commit_p99_ms"


def committing(cluster):
    topic, seconds = cluster.create_topic(PARTITIONS), cluster.options.seconds
    with Program("Transactions", PRODUCERS, RECORDS_PER_TRANSACTION, PARTITIONS, VALUE_BYTES) as program:
        for rate, warm_up_s in ((FULL_SPEED, 7), (100, 3)):
            program.run(cluster.bootstrap, topic, rate, seconds(warm_up_s))
        for name, rate in (("paced", 100), ("full", FULL_SPEED)):
            figures = program.measure(cluster, cluster.bootstrap, topic, rate, seconds(10))
            yield name, figures | {"per_s": figures["transactions"] / figures["elapsed_s"],
                                   "cpu_ms": 1000 * figures["broker_cpu_s"] / figures["transactions"]}


def copying(cluster):
    """One program copies a topic, first with offsets committed after the acknowledgements, then with transactions."""
    source, destination = cluster.create_topic(PARTITIONS), cluster.create_topic(PARTITIONS)
    records = int(load.produce(cluster, source, conns=2, window=4, records=100, size=VALUE_BYTES, acks=ALL,
                               requests=COPIED_RECORDS // 100, seconds=120)["records"])
    with Program("Copy", COMMIT_INTERVAL_MS) as program:
        def rate(way):
            figures = program.measure(cluster, cluster.bootstrap, source, destination, records, way)
            return figures["records"] / figures["elapsed_s"]

        for way in ("plain", "exactly-once") * 2:  # a warm-up
            program.run(cluster.bootstrap, source, destination, records, way)
        for _ in range(cluster.options.rounds):
            plain, exactly_once = rate("plain"), rate("exactly-once")
            yield "copy", {"plain_rec_per_s": plain, "rec_per_s": exactly_once, "of_plain": exactly_once / plain}


TABLE = Table(
    "Transactions",
    [target.column for target in COMPARED],
    [Step(COMPARED, committing, once=[copying])],
    [Row("100 transactions a second", "paced", "CPU ms per transaction", "cpu_ms"),
     Row("the same", "paced", *COMMIT_LATENCY),
     Row("full speed", "full", "transactions/s; CPU ms per transaction", "per_s", "cpu_ms"),
     Row("the same", "full", *COMMIT_LATENCY),
     Row("at-least-once copy, ten commits a second", "copy", "records/s", "plain_rec_per_s"),
     Row("exactly-once copy, the same", "copy", "records/s; relative to at-least-once", "rec_per_s", "of_plain")])
