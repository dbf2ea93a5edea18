"""The latency of a producer while the files of another topic are deleted."""
from . import load
from .harness import broker, require_disk_space, sync

PARTITIONS = 4


def deletion(o, row):
    require_disk_space(o.produce_gb + 2)
    with broker(o, warm=True) as b:
        load.create(b, {"old": (PARTITIONS, {}), "steady": (12, {})})
        load.run(b, "produce", "old", PARTITIONS, *load.saturation(load.LARGE[1], o.produce_gb, 60))
        sync()
        steady(b, o)
        with row("delete_before") as m:
            m.update(steady(b, o))
        with row("delete_during") as m:
            b.target.delete("old")
            m.update(steady(b, o))


def steady(b, o):
    return load.run(b, "latency", "steady", 12, "--conns", 2, "--rate", o.durable_rate, "--size", 1024, "--acks", -1,
                    "--warmup", 0.2, "--seconds", o.seconds)
