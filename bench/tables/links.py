"""A link beside MirrorMaker 2, between the same two Millrace nodes."""
import bisect
import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from harness import load, system, tools
from harness.cluster import MILLRACE, PORT, Cluster
from harness.copiers import Link, MirrorMaker
from harness.protocol import batch_of
from harness.proxy import DelayingProxy
from harness.system import Failed, until
from harness.table import THROUGHPUT, Row, Table, failures_recorded, name_of

PARTITIONS, PROMOTED_PARTITIONS = 8, 1000
BACKLOG_GB, PACED_RECORD_BYTES = 2, 64 * load.KIB
MAX_SLOWDOWNS = 3
DELAY_S, PROXY_PORT, DESTINATION_PORT = 0.05, PORT + 206, PORT + 100


class Pair:
    """A step that starts a source and a destination, and measures each copier in turn."""

    def __init__(self, copiers, measurement, delay_s=0):
        self.copiers, self.measurement, self.delay_s = copiers, measurement, delay_s
        self.names = [name_of(measurement)]

    def run(self, options, repetition, results):
        if options.only == "kafka":
            return
        settings = [f"advertised.listeners=PLAINTEXT://127.0.0.1:{PROXY_PORT}"] if self.delay_s else []
        with (DelayingProxy(PROXY_PORT, PORT, 0) as proxy, Cluster(options, MILLRACE, settings=settings) as source,
              Cluster(options, MILLRACE, port=DESTINATION_PORT) as destination):
            for copier in self.copiers[::-1] if repetition % 2 else self.copiers:
                tools.log(f"  starting {copier.column}")
                with failures_recorded(results, copier.column, destination):
                    for name, figures in self.measurement(Copying(source, destination, copier, proxy, self.delay_s)):
                        results.add(copier.column, name, figures)


class Copying:
    """One copier and one topic."""

    def __init__(self, source, destination, copier_type, proxy, delay_s):
        self.source, self.destination, self.copier_type = source, destination, copier_type
        self.proxy, self.delay_s = proxy, delay_s

    @contextlib.contextmanager
    def started(self, partitions):
        self.partitions = range(partitions)
        with self.source.topic(partitions) as self.topic, self._delayed_connections():
            with self.copier_type(self.source, self.destination) as self.copier:
                until(lambda: self.end(self.destination) == partitions, 180, "the first copied records")
                yield self
        self.destination.delete_topic(self.topic)

    @contextlib.contextmanager
    def _delayed_connections(self, delay_s=None):
        before, self.proxy.delay_s = self.proxy.delay_s, self.delay_s if delay_s is None else delay_s
        yield
        self.proxy.delay_s = before

    def ends(self, connection):
        return connection.end_offsets(self.topic, self.partitions)

    def end(self, cluster):
        with cluster.connect() as connection:
            return sum(self.ends(connection).values())

    def catch_up(self):
        """Copies a backlog. The CPU time is that of the copier and the destination."""
        with self.copier.paused(), self._delayed_connections(0):
            first = self.end(self.destination)
            load.fill(self.source, self.topic, BACKLOG_GB)
            end = self.end(self.source)
            load.wait_until_quiet(self.source)
        pids = self.destination.pids + self.copier.pids
        with self.destination.connect() as connection:
            def copied(at_least):
                return (count := sum(self.ends(connection).values())) >= at_least and count

            begun = until(lambda: copied(first + 1), 120, "the start of the copy")
            start_s, start_cpu_s = time.monotonic(), system.cpu_s(pids)
            until(lambda: copied(end), 600, "the end of the copy")
        gigabytes = max(end - begun, 1) * load.KIB / 1e9
        return {"MB_per_s": gigabytes * 1000 / (time.monotonic() - start_s),
                "cpu_s_per_GB": (system.cpu_s(pids) - start_cpu_s) / gigabytes}

    def lag(self, megabytes_per_s):
        """Samples the ends of both sides. The lag of a sample lasts until the destination has reached all its ends."""
        written, copied = [], []
        with ThreadPoolExecutor() as threads, self.source.connect() as there, self.destination.connect() as here:
            producer = threads.submit(load.paced, self.source, self.topic, 10, conns=2, size=PACED_RECORD_BYTES,
                                      rate=max(1, int(megabytes_per_s * 1e6 / PACED_RECORD_BYTES)))

            def sample():
                if not producer.done():
                    written.append((self.ends(there), time.monotonic()))
                copied.append((self.ends(here), time.monotonic()))
                return producer.done() and _covers(copied[-1][0], written[-1][0])

            until(sample, 300, "the end of the lag", every_s=0.01)
        lags = sorted(max(0, copied[bisect.bisect_left(copied, True, key=lambda at: _covers(at[0], ends))][1] - at_s)
                      for ends, at_s in written)
        produced = producer.result()
        return {"MB_per_s": produced["value_bytes"] / produced["elapsed_s"] / 1e6,
                "p50_ms": 1000 * lags[len(lags) // 2], "p99_ms": 1000 * lags[len(lags) * 99 // 100]}


def _covers(ends, others):
    return all(ends.get(partition, -1) >= end for partition, end in others.items())


def near(copying):
    with copying.started(PARTITIONS):
        copying.catch_up()  # a warm-up
        yield "backlog", (figures := copying.catch_up())
        yield "lag", lag_at_most_at(copying, figures["MB_per_s"] / 2)


def lag_at_most_at(copying, megabytes_per_s):
    """Both nodes write to one disk, so the source may not keep this rate. Then the load is repeated a quarter slower."""
    for _ in range(MAX_SLOWDOWNS):
        try:
            return copying.lag(megabytes_per_s)
        except Failed as failure:
            if "overrun" not in str(failure):
                raise
        tools.log(f"    the source does not keep {megabytes_per_s:.0f} MB/s")
        megabytes_per_s *= 0.75
        load.wait_until_quiet(copying.source)
    return copying.lag(megabytes_per_s)


def distant(copying):
    with copying.started(PARTITIONS):
        copying.catch_up()
        yield "distant", copying.catch_up()


def promotion(copying):
    """From the last write that the source acknowledges until every partition of the mirror has acknowledged one."""
    with copying.started(PROMOTED_PARTITIONS), ThreadPoolExecutor() as threads, copying.source.connect() as connection:
        command, acknowledged_s = threads.submit(copying.copier.command, "promote", "--yes"), time.monotonic()
        while connection.produce(copying.topic, [0], batch_of(b"x")):
            if command.done():
                raise Failed(f"the source takes writes after `link promote`: {command.exception()}")
            acknowledged_s = time.monotonic()
            time.sleep(0.01)
        copying.destination.write_to_each(copying.topic, PROMOTED_PARTITIONS)
        yield "promotion", {"held_s": time.monotonic() - acknowledged_s}
        command.result()


TABLE = Table(
    "Links",
    [MirrorMaker.column, Link.column],
    [Pair([MirrorMaker, Link], near), Pair([MirrorMaker, Link], distant, DELAY_S), Pair([Link], promotion)],
    [Row("a backlog of 2 GB in 8 partitions", "backlog", *THROUGHPUT),
     Row("the same, 50 ms away", "distant", *THROUGHPUT),
     Row("writes at up to half of the copier's own rate", "lag", "MB/s; lag p50; p99, ms", "MB_per_s", "p50_ms", "p99_ms"),
     Row("promotion of 1,000 partitions", "promotion", "s without writes", "held_s")])
