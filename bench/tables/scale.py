"""Three nodes with many partitions, in topics of 100 with three replicas: creation, rest, a crash and a restart.

Meanwhile a bystander writes to a small topic, and shows how much each step delays other clients.
"""
import contextlib
import functools
import itertools
import os
import signal
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import system
from harness.cluster import KAFKA, MILLRACE, partitions_by_leader
from harness.protocol import RETRIABLE, TOPIC_ALREADY_EXISTS, Connection, batch_of
from harness.table import Row, Step, Table

NODES, PER_TOPIC, CLIENT_THREADS = 3, 100, 4
MAX_KAFKA_PARTITIONS = 5000
WARM_UP_S, IDLE_S, LIMIT_S, RETRY_DELAY_S = 5, 20, 600, 0.05
FAILOVER_TOPICS = 10
BYSTANDER_PARTITIONS, BYSTANDER_PAUSE_S = 6, 0.02
BYSTANDER = "bystander p50; longest, ms", "p50_ms", "max_ms"
DURATION = "s; CPU s", "wall_s", "broker_cpu_s"


class Sizes:
    """A step that fills a column for each broker and each number of partitions."""
    names = ("life_cycle",)

    def run(self, options, repetition, results):
        for topics in sorted({options.count(size // PER_TOPIC) for size in options.partitions}):
            size = topics * PER_TOPIC
            brokers = [KAFKA, MILLRACE] if size <= MAX_KAFKA_PARTITIONS else [MILLRACE]
            targets = [broker._replace(column=f"{broker.column}, {size:,}") for broker in brokers]
            measure = functools.partial(life_cycle, topics=[f"t{number}" for number in range(topics)])
            Step(targets, measure, nodes=NODES, gc_log=True).run(options, repetition, results)


def life_cycle(cluster, topics):
    if not cluster.options.quick:
        system.wait_for_inodes()
    with ThreadPoolExecutor(CLIENT_THREADS) as pool, Client(cluster) as client, Bystander(cluster) as bystander:
        def timed(work, items):
            began, window = time.monotonic(), system.CpuWindow(client.live_pids)
            list(pool.map(work, items))
            return window.close() | bystander.waits_since(began) | {"rss_mb": system.resident_mb(client.live_pids)}

        yield "create", timed(client.create, topics)
        yield "write", timed(client.write, topics)
        yield "in_sync", timed(client.await_in_sync, topics)
        for name in ("settle", "idle"):
            yield name, timed(time.sleep, [cluster.options.seconds(IDLE_S)])
        victim = client.kill_node_other_than_controller()
        yield "failover", timed(client.write, topics[::max(1, len(topics) // FAILOVER_TOPICS)])
        pause_ms = cluster.longest_gc_pause_ms()
        client.restart(victim)
        yield "rejoin", timed(client.await_in_sync, topics)
        yield "all", {"gc_pause_ms": max(pause_ms, cluster.longest_gc_pause_ms())}


class Client(contextlib.AbstractContextManager):
    """Repeats requests until they succeed. Each thread keeps its connections. The first node is asked for metadata."""

    def __init__(self, cluster):
        self.cluster, self.live_pids = cluster, cluster.pids
        self.batch, self.connections, self.is_closed = batch_of(b"x" * 100), {}, False

    def __exit__(self, *_):
        self.is_closed = True
        for connection in list(self.connections.values()):
            connection.close()

    def create(self, topic):
        def attempt():
            error, message = self._ask_first(Connection.create_topic, topic, PER_TOPIC, NODES, {})
            if error not in (0, TOPIC_ALREADY_EXISTS, *RETRIABLE):
                raise system.Failed(f"creating {topic}: error {error} {message or ''}")
            return error not in RETRIABLE
        self._until(attempt, f"the creation of {topic}")

    def write(self, topic, partitions=range(PER_TOPIC)):
        missing = set(partitions)

        def attempt():
            for address, led in partitions_by_leader(self._ask_first(Connection.metadata, topic)).items():
                if wanted := sorted(missing.intersection(led)):
                    with contextlib.suppress(OSError):  # a node that is down must not delay the others
                        missing.difference_update(self._ask(address, Connection.produce, topic, wanted, self.batch))
            return not missing
        self._until(attempt, f"a record in every partition of {topic}")

    def await_in_sync(self, topic):
        def attempt():
            partitions = self._ask_first(Connection.metadata, topic).partitions.values()
            return sum(len(partition.in_sync) for partition in partitions) == PER_TOPIC * NODES
        self._until(attempt, f"all replicas of {topic} in sync")

    def kill_node_other_than_controller(self):
        """Returns its index, which is never 0. Does not wait for its exit: that time is part of the failover."""
        controller = self._until(lambda: self._ask_first(Connection.controller), "a controller")
        address = self._ask_first(Connection.metadata, "first").brokers[controller]
        index = 1 if address == self.cluster.addresses[2] else 2
        self.live_pids = [pid for pid in self.cluster.pids if pid != self.cluster.pids[index]]
        os.kill(self.cluster.pids[index], signal.SIGKILL)
        return index

    def restart(self, index):
        self.cluster.await_exit(index)
        self.cluster.spawn("--node", index + 1)
        self.live_pids = self.cluster.pids

    def _until(self, attempt, what):
        return system.until(lambda: self.is_closed or attempt(), LIMIT_S, what, RETRY_DELAY_S)

    def _ask_first(self, request, *arguments):
        return self._ask(self.cluster.addresses[0], request, *arguments)

    def _ask(self, address, request, *arguments):
        key = threading.get_ident(), address
        if key not in self.connections:
            self.connections[key] = Connection(address, 60)
        try:
            return request(self.connections[key], *arguments)
        except OSError:
            self.connections.pop(key).close()
            raise


class Bystander(threading.Thread):
    """Writes one record after the other, with a pause between them, and remembers how long each has taken."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.client, self.warm_up_s = Client(cluster), cluster.options.seconds(WARM_UP_S)
        self.topic = cluster.create_topic(BYSTANDER_PARTITIONS)
        self.writes = []  # start and end; the end is None while it waits

    def __enter__(self):
        time.sleep(self.warm_up_s)
        self.start()
        return self

    def __exit__(self, *_):
        self.client.is_closed = True
        self.join()

    def run(self):
        partitions = itertools.cycle(range(BYSTANDER_PARTITIONS))
        with self.client:
            while not self.client.is_closed:
                began = time.monotonic()
                self.writes.append((began, None))
                self.client.write(self.topic, [next(partitions)])
                self.writes[-1] = began, time.monotonic()
                time.sleep(BYSTANDER_PAUSE_S)

    def waits_since(self, began):
        """Includes a write that still waits. Has no figures if the time fell between two writes."""
        writes, now = self.writes[:], time.monotonic()
        waits_ms = [((end or now) - start) * 1000 for start, end in writes if (end or now) > began]
        return {"p50_ms": statistics.median(waits_ms), "max_ms": max(waits_ms)} if waits_ms else {}


TABLE = Table(
    "Three nodes with many partitions",
    None,
    [Sizes()],
    [Row("create the topics", "create", *DURATION),
     Row("the same", "create", *BYSTANDER),
     Row("write a record to each partition", "write", *DURATION),
     Row("the same", "write", *BYSTANDER),
     Row("then until all replicas are in sync", "in_sync", "s", "wall_s"),
     Row("only the bystander, first; next 20 s", "settle idle", "CPU s", "broker_cpu_s"),
     Row("the same, next 20 s", "idle", *BYSTANDER),
     Row("a node killed, until ten topics are written", "failover", *DURATION),
     Row("its restart, until all replicas are in sync", "rejoin", *DURATION),
     Row("the same", "rejoin", *BYSTANDER),
     Row("after writing; idle; after the restart", "write idle rejoin", "resident MB of all three", "rss_mb"),
     Row("the whole run", "all", "longest pause for garbage collection, ms", "gc_pause_ms")])
