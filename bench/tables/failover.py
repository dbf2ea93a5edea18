"""For how long clients are held up when one of three nodes fails, or is sick."""
import contextlib
import itertools
import math
import os
import random
import signal
import statistics
import threading
import time

from harness import sickness, steady, system, tools
from harness.cluster import KAFKA, MILLRACE, partitions_by_leader
from harness.protocol import Connection, batch_of
from harness.results import NOT_RECOVERED
from harness.table import Row, Step, Table

PARTITIONS, ROUNDS = 12, 5
PROBE_INTERVAL_S, PROBE_TIMEOUT_S = 0.025, 1
BLOCKED = "writes blocked, median; maximum, s", "median_s", "max_s"

SICKNESSES = {"slow-disk": "each sync takes 0.8 s", "unreachable": "leader unreachable for its peers",
              "isolated": "leader isolated from its peers", "link-down": "one link down",
              "frozen-disk": "file system frozen"}
LIBRARIES = "Java", "librdkafka"
RECOVERY_LIMIT_S, QUIET_S = 40, 5
MIN_SICK_S = 15  # longer than Kafka's session timeout, before which a fault may have no effect
SHORT_PROBATION = "cluster.demotion.probation.ms=2000"  # it doubles with each fault, and the next row waits for it


def fault(name, how, hits_controller=False):
    def measure(cluster):
        gaps = []
        for _ in range(cluster.options.count(ROUNDS)):
            cluster.restart_ended_node()
            gaps += one_round(cluster, how, hits_controller)
        yield name, {"median_s": statistics.median(gaps), "max_s": max(gaps)}
    return measure


def leader_killed(cluster):
    return fault("kill", signal.SIGKILL)(cluster)


def one_round(cluster, how, hits_controller):
    """Returns the longest time without an acknowledgement for each partition that the victim led."""
    system.until(lambda: len(cluster.metadata("first").brokers) == cluster.nodes, 120, "all nodes registered")
    topic = cluster.create_topic(PARTITIONS)
    with contextlib.ExitStack() as stack:
        probes = [stack.enter_context(Probe(cluster.addresses, topic, partition)) for partition in range(PARTITIONS)]
        system.until(lambda: all(probe.acks for probe in probes), 60, "the first writes")
        time.sleep(cluster.options.seconds(4))
        victim, led = choose_victim(cluster, topic, hits_controller)
        began = time.monotonic()
        if how == signal.SIGSTOP:
            os.kill(cluster.pids[victim], how)
            stack.callback(os.kill, cluster.pids[victim], signal.SIGCONT)
        else:
            cluster.end(victim, how)
        settled = time.monotonic() + 1
        system.until(lambda: all(probe.acks[-1] > settled for probe in probes), 90, "writes after the fault", 0.1)
    return [probes[partition].longest_gap_after(began) for partition in led]


def choose_victim(cluster, topic, hits_controller):
    """Returns the index of a node, and the partitions that it leads."""
    with cluster.connect() as connection:
        metadata, controller = connection.metadata(topic), connection.controller()
    for node, address in sorted(metadata.brokers.items()):
        led = [index for index, partition in metadata.partitions.items() if partition.leader == node]
        if led and controller is not None and (node == controller) == hits_controller:
            return cluster.addresses.index(address), led
    raise system.Failed(f"no suitable node leads a partition; the controller is {controller}")


class Probe(threading.Thread):
    """Writes a record of 1 KiB to one partition about 40 times a second, and remembers when each was acknowledged."""

    def __init__(self, addresses, topic, partition):
        super().__init__(daemon=True)
        self.addresses, self.topic, self.partition = addresses, topic, partition
        self.acks, self.stopped = [], threading.Event()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stopped.set()
        self.join()

    def run(self):
        batch, addresses = batch_of(b"p" * 1024), itertools.cycle(self.addresses)
        while not self.stopped.wait(PROBE_INTERVAL_S):
            with contextlib.suppress(OSError, KeyError):  # the node is down, or knows no leader
                with Connection(next(addresses), PROBE_TIMEOUT_S) as connection:
                    metadata = connection.metadata(self.topic)
                address = metadata.brokers[metadata.partitions[self.partition].leader]
                with Connection(address, PROBE_TIMEOUT_S) as leader:
                    while leader.produce(self.topic, [self.partition], batch):
                        self.acks.append(time.monotonic())
                        if self.stopped.wait(PROBE_INTERVAL_S):
                            return

    def longest_gap_after(self, began):
        return max(later - earlier for earlier, later in itertools.pairwise(self.acks) if later > began)


def sick_node(name):
    """The victim leads partitions and coordinates the groups, but is not the controller."""
    def measure(cluster):
        cluster.restart_ended_node()
        await_in_sync(cluster, "first")
        topics = [cluster.create_topic(steady.PARTITIONS) for _ in LIBRARIES]
        victim, peer = followers_of_quorum(cluster)
        clients = [steady.SteadyClient(library, cluster, topic, group_on(cluster, victim, topic))
                   for library, topic in zip(LIBRARIES, topics)]
        with contextlib.ExitStack() as stack:
            for client in clients:
                stack.enter_context(client)
            system.until(lambda: all(client.is_steady() for client in clients), 90, "a steady latency", 0.5)
            if not all(cluster.addresses[victim] in partitions_by_leader(cluster.metadata(t)) for t in topics):
                raise system.Failed(f"{name}: the victim leads no partition")
            tools.log(f"    {name}: node {victim + 1}")
            with sickness.fault(name, victim, peer):
                recoveries = await_recoveries(clients)
        cluster.restart_ended_node()
        for client, figures in zip(clients, recoveries):
            await_in_sync(cluster, client.topic)
            yield f"{name}-{client.library}", figures | {"lost": client.count_lost()}
    return measure


def await_recoveries(clients):
    """Returns for each client {event: the seconds until records had it as quickly as before}."""
    began = time.monotonic()
    time.sleep(MIN_SICK_S)
    while True:
        recoveries = [{event: client.recovery_s(event, began) for event in steady.EVENTS} for client in clients]
        last_s = max(max(each.values()) for each in recoveries)
        if time.monotonic() - began > min(last_s, RECOVERY_LIMIT_S) + QUIET_S:
            return [{f"{event}_s": NOT_RECOVERED if seconds > RECOVERY_LIMIT_S else seconds
                     for event, seconds in each.items()} for each in recoveries]
        time.sleep(0.5)


def await_in_sync(cluster, topic):
    """Asks every node, since a node that was sick may have stale metadata."""
    def is_in_sync(address):
        with Connection(address, 5) as connection:
            return {len(each.in_sync) for each in connection.metadata(topic).partitions.values()} == {cluster.nodes}

    system.until(lambda: all(map(is_in_sync, cluster.addresses)), 120, "all replicas in sync", 0.2)


def followers_of_quorum(cluster):
    """The indexes of the two nodes that are not the controller, in random order."""
    with cluster.connect() as connection:
        controller = system.until(connection.controller, 30, "a controller")
        brokers = connection.metadata("first").brokers
    return random.sample([cluster.addresses.index(brokers[node]) for node in brokers if node != controller], 2)


def group_on(cluster, index, prefix):
    """The name of a group that a node coordinates."""
    def find():
        with cluster.connect() as connection:
            connection.elect_preferred_leaders()  # Kafka would take minutes to undo the previous fault
            time.sleep(0.5)
            brokers = connection.metadata("first").brokers
            return next((group for group in (f"{prefix}-{number}" for number in range(20))
                         if brokers.get(connection.coordinator(group)) == cluster.addresses[index]), None)

    return system.until(find, 60, "a group on the victim")


class RecoveryRow(Row):
    def __init__(self, name, library):
        super().__init__(f"{SICKNESSES[name]}, {library}", f"{name}-{library}",
                         "s until the earlier latency: writer; consumer; records lost",
                         "acknowledged_s", "consumed_s", "lost")

    def cell(self, results, column):
        values = [results.median(column, key) for key in self.keys]
        return "; ".join(f"not within {RECOVERY_LIMIT_S} s" if value == math.inf else f"{round(value, 1):g}"
                         for value in values if value is not None)


TABLE = Table(
    "Failover",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], leader_killed, fault("controller", signal.SIGKILL, hits_controller=True),
          fault("stop", signal.SIGTERM), fault("pause", signal.SIGSTOP), nodes=3),
     sickness.SickStep([KAFKA, MILLRACE], *map(sick_node, SICKNESSES), settings=[SHORT_PROBATION])],
    [Row("leader killed", "kill", *BLOCKED),
     Row("controller killed", "controller", *BLOCKED),
     Row("leader shut down cleanly", "stop", *BLOCKED),
     Row("leader paused", "pause", *BLOCKED),
     *(RecoveryRow(name, library) for name in SICKNESSES for library in LIBRARIES)])
