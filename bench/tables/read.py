"""Reading from one node: old records at full speed, over TLS, and many consumers at the end of a topic."""
import statistics

from harness import load, tools
from harness.cluster import KAFKA, KEYSTORE, KEYSTORE_PASSWORD, MILLRACE, TLS_PORT_OFFSET
from harness.load import RECORDS_IN_64_KIB, Program
from harness.system import Failed
from harness.table import LIMIT, THROUGHPUT, Limits, Row, Step, Table

GROUPS = 10
TLS_ROUNDS = 7
READERS = "cores; p50; p99 to the consumer, ms", "broker_cores", "e2e_p50_ms", "e2e_p99_ms"


def java_consumer(cluster):
    with cluster.topic(12) as topic:
        written = load.produce(cluster, topic, conns=4, window=4, records=15, requests=100_000, seconds=60)
        records = int(written["records"])
        yield "java", load.undisturbed(cluster, lambda: load.java_consume(cluster, topic, records))


def full_speed(cluster):
    for name, records, requests in (("64k", RECORDS_IN_64_KIB, 24_000), ("1k", 1, 300_000)):
        with cluster.topic(16) as topic:
            load.produce(cluster, topic, conns=8, window=16, records=records, requests=requests, seconds=60)
            yield name, load.undisturbed(cluster, lambda: load.fetch(cluster, topic, conns=4, seconds=8))


def over_tls(cluster):
    """The median of several rounds, because the JVM has not compiled the ciphers in the first one."""
    settings = tools.SCRATCH / "tls-client.properties"
    settings.write_text(f"security.protocol=SSL\nssl.truststore.location={KEYSTORE}\n"
                        f"ssl.truststore.password={KEYSTORE_PASSWORD}\n")
    address = f"127.0.0.1:{cluster.port + TLS_PORT_OFFSET}"
    topic = cluster.create_topic(6)
    records = int(load.fill(cluster, topic, gigabytes=1)["records"])
    rounds = [load.java_consume(cluster, topic, records, address, "--command-config", settings)
              for _ in range(cluster.options.count(TLS_ROUNDS))]
    yield "tls", {name: statistics.median(figures[name] for figures in rounds) for name in rounds[0]}


def ten_consumers(cluster):
    yield "ten", at_the_end(cluster, partitions=12, members=1, rate=1000)


def thousand_consumers(cluster):
    count = cluster.options.count
    yield "thousand", at_the_end(cluster, partitions=count(1000), members=count(100), rate=200)


def at_the_end(cluster, partitions, members, rate):
    with (cluster.topic(partitions) as topic,
          Program("TailReaders", cluster.bootstrap, topic, partitions, GROUPS, members) as readers):
        readers.result()
        for seconds in (8, 5):  # a warm-up, then the measurement
            figures = load.paced(cluster, topic, conns=4, rate=rate, seconds=seconds)
            expected = GROUPS * figures["records"]
            figures |= readers.run(expected)
            if figures["consumed"] != expected:
                raise Failed(f"the groups have read {figures['consumed']} records instead of {expected}")
    del figures["other_cores"]  # would count the readers
    return figures


def limits(machine):
    for loads, way in (("1k 64k", machine["sendfile_discarded"]), ("java", machine["sendfile"])):
        yield LIMIT, loads, {"MB_per_s": way["MB_per_s"], "cpu_s_per_GB": way["sender_cpu_s_per_GB"]}


TABLE = Table(
    "Reading",
    [KAFKA.column, MILLRACE.column, LIMIT],
    [Step([KAFKA, MILLRACE], java_consumer, full_speed, warm=True),
     Limits(limits),
     Step([KAFKA, MILLRACE], over_tls, ten_consumers, thousand_consumers, tls=True)],
    [Row("1 KiB batches", "1k", *THROUGHPUT),
     Row("64 KiB batches", "64k", *THROUGHPUT),
     Row("Java consumer", "java", *THROUGHPUT),
     Row("Java consumer over TLS", "tls", *THROUGHPUT),
     Row("10 consumers at the end of 12 partitions, 1,000 records a second", "ten", *READERS),
     Row("1,000 consumers at the end of 1,000 partitions, 200 records a second", "thousand", *READERS)])
