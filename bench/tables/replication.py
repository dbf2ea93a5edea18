"""Three nodes with three replicas of each partition, and a node that catches up after a restart."""
import itertools

from harness import load, system
from harness.cluster import COMPARED, MILLRACE
from harness.load import ALL, LATENCY_SECONDS, RECORDS_IN_16_KIB
from harness.table import ACK_LATENCY, END_TO_END_LATENCY, LIMIT, WRITE_THROUGHPUT, Limits, Row, Step, Table

from .produce import receive_and_write

NODES, PARTITIONS = 3, 12
REPLICATED = {"conns": 4, "window": 2, "parts_per_req": 4, "acks": ALL}
CATCH_UP_LIMIT_S = 600
RATES_MB = 2, 8, 32
GOOD_P99_MS, OVERLOADED_P50_MS = 10, 50


def java_producer(cluster):
    for kib in (16, 64):
        yield f"java{kib}k", load.on_new_topic(cluster, PARTITIONS, load.java_produce, records=400_000, batch_kib=kib)


def latency(cluster):
    system.wait_for_page_reporting()
    yield "paced", load.unless_overloaded(
        lambda: load.on_new_topic(cluster, PARTITIONS, load.paced, conns=2, rate=500, seconds=LATENCY_SECONDS,
                                  consume=True))


def saturated(cluster):
    yield "saturated", load.on_new_topic(cluster, PARTITIONS, load.produce, records=load.RECORDS_IN_64_KIB,
                                         requests=6000, seconds=cluster.options.seconds(15), **REPLICATED)


def rising_rates(cluster):
    """Beyond the first rate at which requests queue up, a cluster counts as overloaded."""
    def run(megabytes):
        with cluster.topic(PARTITIONS) as topic:
            load.wait_until_quiet(cluster)
            system.wait_for_page_reporting()
            return load.unless_overloaded(
                lambda: load.paced(cluster, topic, conns=2, records=RECORDS_IN_16_KIB, seconds=LATENCY_SECONDS,
                                   rate=megabytes * 1e6 / RECORDS_IN_16_KIB / load.KIB))

    keeps_up = True
    for megabytes in RATES_MB:
        figures = run(megabytes) if keeps_up else load.NO_LATENCY
        yield f"rate{megabytes}", figures
        keeps_up = figures != load.NO_LATENCY and figures["ack_p50_ms"] < OVERLOADED_P50_MS


class HighestGoodRate:
    """A row with the rate up to which the median p99 stays below GOOD_P99_MS."""
    label, description = f"the highest rate up to which the p99 stays below {GOOD_P99_MS} ms", "MB/s"

    def cell(self, results, column):
        p99s = {megabytes: results.median(column, f"rate{megabytes}.ack_p99_ms") for megabytes in RATES_MB}
        if None in p99s.values():
            return ""
        return str(max(itertools.takewhile(lambda megabytes: p99s[megabytes] < GOOD_P99_MS, p99s), default="none"))


def catching_up(name, gigabytes):
    """Kills a node, writes to the others, and restarts it, while a producer writes to another topic."""
    def measure(cluster):
        system.require_disk_space(NODES * gigabytes)
        steady, bulk = cluster.create_topic(PARTITIONS), cluster.create_topic(PARTITIONS)

        def produce():
            return load.paced(cluster, steady, conns=2, rate=500, seconds=6)

        def produce_until_in_sync():
            during.append(produce())
            return cluster.in_sync_replicas(bulk) == NODES * PARTITIONS

        yield f"{name}_before", load.undisturbed(cluster, produce)
        cluster.end(NODES - 1)
        for topic in (steady, bulk):
            system.until(lambda: cluster.in_sync_replicas(topic) == (NODES - 1) * PARTITIONS, 60, "a smaller ISR")
        load.fill(cluster, bulk, gigabytes, **REPLICATED)
        yield f"{name}_down", load.undisturbed(cluster, produce)
        cluster.restart_ended_node()
        during = []
        system.until(produce_until_in_sync, CATCH_UP_LIMIT_S, "catching up")
        yield f"{name}_during", {key: max(figures[key] for figures in during) for key in ("ack_p50_ms", "ack_p99_ms")}
    return measure


def limits(machine):
    """Three copies on one disk, of which two are sent without encryption; and one sync."""
    copy, sending = receive_and_write(machine, "write_and_sync"), machine["sendfile"]["sender_cpu_s_per_GB"]
    yield LIMIT, "java16k java64k saturated", {"MB_per_s": copy["MB_per_s"] / NODES,
                                               "cpu_s_per_GB": NODES * copy["cpu_s_per_GB"] + (NODES - 1) * sending}
    yield LIMIT, "paced", {"ack_p99_ms": machine["sync"]["p99_ms"]}


TABLE = Table(
    "Three nodes, with TLS between them",
    [*(target.column for target in COMPARED), LIMIT],
    [Step([target.encrypted() for target in COMPARED], saturated, java_producer, once=[latency, rising_rates],
          nodes=NODES, warm=True),
     Limits(limits),
     Step([MILLRACE], catching_up("limited", gigabytes=1.5), nodes=NODES, warm=True),
     Step([MILLRACE], catching_up("unlimited", gigabytes=4), nodes=NODES, warm=True,
          settings=["replica.catchup.bytes.per.second=0"])],
    [Row("500 records a second, one per request, and a consumer", "paced", *ACK_LATENCY),
     Row("the same", "paced", *END_TO_END_LATENCY),
     Row("the same", "paced", "CPU s per million", "cpu_s_per_Mreq"),
     *(Row(f"16 KiB batches at {megabytes} MB/s", f"rate{megabytes}", *ACK_LATENCY) for megabytes in RATES_MB),
     HighestGoodRate(),
     Row("64 KiB batches at full speed", "saturated", *WRITE_THROUGHPUT),
     Row("Java producer, 16 KiB batches", "java16k", *WRITE_THROUGHPUT),
     Row("Java producer, 64 KiB batches", "java64k", *WRITE_THROUGHPUT),
     Row("500 records a second, all nodes in sync", "limited_before", *ACK_LATENCY),
     Row("the same, one node down", "limited_down", *ACK_LATENCY),
     Row("the same, while it catches up on 1.5 GB", "limited_during", *ACK_LATENCY),
     Row("the same, 4 GB with `replica.catchup.bytes.per.second=0`", "unlimited_during", *ACK_LATENCY)])
