"""For how long a partition cannot be written when its leader fails, in a cluster of three nodes.

These are the faults that a signal causes. Those of disks and networks need root: testing/system-tests/cluster-faults.
"""
import contextlib
import itertools
import os
import signal
import statistics
import threading
import time

from harness import system
from harness.cluster import KAFKA, MILLRACE
from harness.protocol import Connection, batch_of
from harness.table import Row, Step, Table

PARTITIONS, ROUNDS = 12, 5
PROBE_INTERVAL_S, PROBE_TIMEOUT_S = 0.025, 1
BLOCKED = "writes blocked, median; maximum, s", "median_s", "max_s"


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


TABLE = Table(
    "Failover",
    [KAFKA.column, MILLRACE.column],
    [Step([KAFKA, MILLRACE], leader_killed, fault("controller", signal.SIGKILL, hits_controller=True),
          fault("stop", signal.SIGTERM), fault("pause", signal.SIGSTOP), nodes=3)],
    [Row("leader killed", "kill", *BLOCKED),
     Row("controller killed", "controller", *BLOCKED),
     Row("leader shut down cleanly", "stop", *BLOCKED),
     Row("leader paused", "pause", *BLOCKED)])
