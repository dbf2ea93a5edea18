"""Many consumers at the end of a topic, while records arrive at a fixed rate."""
import contextlib

from . import load
from .harness import Failed
from .targets import Program, in_turn, running_targets

GROUPS = 10


def groups(o, reports):
    """Ten groups of one member each read the same 12 partitions."""
    tail(o, reports, "ten_groups", partitions=12, members=1, rate=o.rate)


def consumers(o, reports):
    """A thousand consumers in ten groups read ten partitions each."""
    tail(o, reports, "thousand_consumers", partitions=1000, members=100, rate=o.rate // 5)


def tail(o, reports, row, partitions, members, rate):
    """Waiting consumers cost CPU time, so they are only connected to the target that is being measured."""
    with running_targets(o, reports) as all_targets:
        for target in in_turn(o, all_targets):
            b = target.broker
            with target.row(row) as m, contextlib.ExitStack() as stack:
                name = stack.enter_context(load.topic(b, b.suite.topic("tail"), partitions))
                readers = stack.enter_context(Program("TailReaders", target.bootstrap, name, partitions, GROUPS, members))
                readers.answer()
                produce_and_read(b, readers, name, partitions, rate, o.warmup)
                m.update(produce_and_read(b, readers, name, partitions, rate, o.seconds))


def produce_and_read(b, readers, name, partitions, rate, seconds):
    m = load.run(b, "latency", name, partitions, "--conns", 4, "--rate", rate, "--size", 1024, "--acks", -1, "--seconds", seconds)
    expected = GROUPS * m["records"]
    m.update(readers.run(expected))
    if m["consumed"] != expected:
        raise Failed(f"the groups have read {m['consumed']} records instead of {expected}")
    m["broker_cores"] = m["broker_cpu_s"] / m["wall_s"]
    m["fetches_per_s"] = m["fetches"] / m["wall_s"]
    del m["other_cores"]  # the readers would count as others
    return m
