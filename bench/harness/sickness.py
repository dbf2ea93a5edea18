"""Lasting faults of disks and networks, which testing/system-tests/sick-node causes and describes."""
import contextlib
import ctypes
import os
import subprocess

from . import steady, system, tools
from .cluster import PORT
from .table import Step

SCRIPT = tools.ROOT / "testing/system-tests/sick-node"
DISKS = tools.SCRATCH / f"disks-{PORT}"
CLONE_NEWNET = 0x40000000


class SickStep(Step):
    """A step on three nodes whose measurements may call fault(). It is skipped where that cannot work."""

    def __init__(self, targets, *measurements, settings):
        super().__init__(targets, *measurements, nodes=3, settings=settings, sick_disks=DISKS)

    def run(self, options, repetition, results):
        check = subprocess.run([SCRIPT, "check"], stdout=subprocess.PIPE, text=True)
        if check.returncode or not steady.python_with_librdkafka():
            reason = check.stdout.strip() or "they need the Python module confluent_kafka"
            tools.log(f"  skipping the rows with a sick node: {reason}")
        else:
            super().run(options, repetition, results)

    def _measure(self, options, target, results):
        if DISKS.exists():
            raise system.Failed(f"another run uses {DISKS}. If it has ended: {SCRIPT} unmount {DISKS}, and delete it")
        with _own_network():
            try:
                tools.output(SCRIPT, "create", DISKS, PORT, PORT + 100, PORT + 200)
                super()._measure(options, target, results)
            finally:
                tools.output(SCRIPT, "unmount", DISKS)
                system.remove(DISKS)


@contextlib.contextmanager
def fault(name, victim, peer):
    """Takes the indexes of nodes."""
    try:
        tools.output(SCRIPT, name, DISKS, victim + 1, peer + 1)
        yield
    finally:
        tools.output(SCRIPT, "heal", DISKS)


@contextlib.contextmanager
def _own_network():
    """Moves this thread, and so the processes that it starts, to a new network namespace."""
    with open("/proc/self/ns/net") as original:
        _call_libc("unshare", CLONE_NEWNET)
        try:
            yield
        finally:
            _call_libc("setns", original.fileno(), CLONE_NEWNET)


def _call_libc(function, *arguments):
    if ctypes.CDLL(None, use_errno=True)[function](*arguments):
        raise system.Failed(f"{function}: {os.strerror(ctypes.get_errno())}")
