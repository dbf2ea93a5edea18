"""Measures a node with N objects of one kind and with 10 N, and says which figures grow faster than they need to."""
import contextlib
import itertools
import json
import signal
import time
from http.client import HTTPConnection
from typing import Callable, NamedTuple

from . import system, tools
from .cluster import MILLRACE, Cluster
from .objects import Refused
from .system import Failed, until
from .table import Table, failures_recorded, line, number, with_failures

SMALL, LARGE = "N", "10 N"
IDLE_S = 10  # a node samples its metrics once in this time
QUIET_CORES, QUIET_S, QUIET_LIMIT_S = 0.1, 0.4, 30

# By how much a figure may grow with ten times as many objects. Linear work may include a sort.
CONSTANT, LINEAR = 2, 15

# What two measurements of the same node can differ by.
HEAP_NOISE_MB, IDLE_NOISE_MS, OPERATION_NOISE_MS = 4, 10, 0.2


class Operation(NamedTuple):
    label: str
    run: Callable  # takes the kind, and the number of the repetition in this process
    repetitions: int = 100  # after as many for the warm-up
    growth: int = CONSTANT


class Kind:
    """A kind of object. A subclass creates them in fill(), and has operations on them."""
    name = label = ""
    count = 0  # N
    heap_bytes = 0  # that one object may take
    idle_us = 0  # a second, that the metrics of one object may take
    heap = "256m"
    settings = ()
    start_growth = CONSTANT
    settling_s, idle_s = 0, IDLE_S  # for which periodic work follows a start, and its period
    is_in_metadata = False  # then a start after a crash, which reads the metadata log, is measured too
    operations = ()

    def __init__(self, cluster):
        self.cluster, self.size = cluster, 0
        self.connection = self.http = None

    def prepare(self):
        """Runs once, before the first fill()."""

    def fill(self, first, end):
        """Creates the objects with these numbers."""
        raise NotImplementedError

    def clean_up(self):
        """Runs after the node has ended."""

    def connect(self):
        self.disconnect()
        self.connection = self.cluster.connect()
        self.http = HTTPConnection("127.0.0.1", until(self._http_port, 60, "the HTTP port"), timeout=180)

    def _http_port(self):
        """The node logs its new port when it is ready, which can be after the first record."""
        with contextlib.suppress(IndexError):
            port = self.cluster.http_port()
            with contextlib.closing(HTTPConnection("127.0.0.1", port, timeout=60)) as probe:
                probe.request("GET", "/health/ready")
                return probe.getresponse().status == 200 and port
        return None

    def disconnect(self):
        for connection in filter(None, (self.connection, self.http)):
            connection.close()

    def request(self, method, path, body=None):
        """Returns the body of the response."""
        self.http.request(method, path, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
        response = self.http.getresponse()
        content = response.read()
        if response.status >= 300:
            raise Failed(f"{method} {path}: status {response.status} {content[:200]}")
        return content


def console_list(path, field=None):
    """The operation of reading one of the console's lists, which has to have all objects."""
    def read(kind, _repetition):
        document = json.loads(kind.request("GET", path))
        if (listed := len(document[field] if field else document)) < kind.size:
            raise Failed(f"{path} lists {listed} of {kind.size}")

    return Operation(f"GET {path}", read, 3, LINEAR)


def when_ready(action):
    """Repeats an action while the node creates or loads what it needs. Returns its result."""
    def attempt():
        try:
            return [action()]
        except Refused as refusal:
            if not refusal.is_temporary:
                raise
            return None

    return until(attempt, 120, "a coordinator or a leader", every_s=0.1)[0]


def chunks(first, end, size):
    return (range(start, min(start + size, end)) for start in range(first, end, size))


class Growth:
    """The step for one kind. Both sizes are measured in a new process, so that its code is equally warm."""

    def __init__(self, kind):
        self.kind, self.names = kind, (kind.name,)

    def run(self, options, _repetition, results):
        if options.only not in (None, MILLRACE.product):
            return
        cluster = Cluster(options, MILLRACE, settings=("log.durability=page-cache", *self.kind.settings),
                          jvm_options=f"-Xmx{self.kind.heap} -XX:-UseDynamicNumberOfCompilerThreads")
        kind, count = self.kind(cluster), options.count(self.kind.count)
        try:
            with failures_recorded(results, kind.name), cluster, failures_recorded(results, kind.name, cluster):
                kind.connect()
                kind.prepare()
                for column, size in ((SMALL, count), (LARGE, 10 * count)):
                    tools.log(f"  {kind.name}: {size:,}")
                    kind.fill(kind.size, size)
                    kind.size = size
                    results.add(column, kind.name, _measure(kind))
        finally:
            kind.disconnect()
            kind.clean_up()


def _measure(kind):
    cluster = kind.cluster
    _await_quiet(cluster)
    figures, filled_bytes = {"count": kind.size}, cluster.live_heap_bytes()
    if kind.is_in_metadata:
        figures["crash_start_s"] = _restart(kind, signal.SIGKILL)
    figures["start_s"] = _restart(kind, signal.SIGTERM)
    time.sleep(cluster.options.seconds(kind.settling_s))
    idle_s = cluster.options.seconds(kind.idle_s)
    figures["idle_ms"] = _cpu_ms(cluster, lambda: time.sleep(idle_s)) / idle_s
    for index, operation in enumerate(kind.operations):
        figures[f"operation_{index}_ms"] = _operation_ms(kind, operation)
    return figures | {"heap_mb": max(filled_bytes, cluster.live_heap_bytes()) / 1e6}


def _restart(kind, how):
    """The CPU time of the new process, until it has finished what it loads in the background."""
    kind.disconnect()
    kind.cluster.end(0, how)
    kind.cluster.start("--keep")
    kind.connect()
    _await_quiet(kind.cluster)
    return system.cpu_s(kind.cluster.pids)


def _operation_ms(kind, operation):
    repetitions, numbers = kind.cluster.options.count(operation.repetitions), itertools.count()

    def repeat():
        for repetition in itertools.islice(numbers, repetitions):
            when_ready(lambda repetition=repetition: operation.run(kind, repetition))

    repeat()
    return _cpu_ms(kind.cluster, repeat) / repetitions


def _cpu_ms(cluster, action):
    before = system.cpu_without_jit_s(cluster.pids[0])
    action()
    return (system.cpu_without_jit_s(cluster.pids[0]) - before) * 1000


def _await_quiet(cluster):
    """A node that never becomes quiet shows that in its idle CPU time."""
    deadline = time.monotonic() + QUIET_LIMIT_S
    while time.monotonic() < deadline:
        if _cpu_ms(cluster, lambda: time.sleep(QUIET_S)) < QUIET_CORES * QUIET_S * 1000:
            return


class GrowthTable(Table):
    """Its steps are of the class Growth, and bring their rows."""

    def markdown(self, results):
        lines = [f"## {self.title}", "", line("Objects", "Figure", SMALL, LARGE, "Limit", "Verdict"), "|---" * 6 + "|"]
        for step in self.steps:
            lines += _lines(step.kind, results)
        return with_failures(lines, results)


def _lines(kind, results):
    count = results.median(SMALL, f"{kind.name}.count")
    if count is None:
        return
    label = f"{kind.label}: {count:,.0f}; {10 * count:,.0f}"
    rows = [("live heap, MB", "heap_mb", 1, HEAP_NOISE_MB + 9 * count * kind.heap_bytes / 1e6),
            *((f"{operation.label}, CPU ms", f"operation_{index}_ms", operation.growth, OPERATION_NOISE_MS)
              for index, operation in enumerate(kind.operations)),
            ("idle, CPU ms a second", "idle_ms", 1, IDLE_NOISE_MS + 9 * count * kind.idle_us / 1000),
            ("a start, CPU s", "start_s", kind.start_growth, 0),
            ("a start after a crash, CPU s", "crash_start_s", kind.start_growth, 0)]
    for description, figure, factor, margin in rows:
        small, large = (results.median(column, f"{kind.name}.{figure}") for column in (SMALL, LARGE))
        if small is not None:
            limit = factor * small + margin
            verdict = "not measured" if large is None else "**grows too fast**" if large > limit else ""
            yield line(label, description, number(small), number(large), number(limit), verdict)
            label = ""
