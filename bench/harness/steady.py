"""Clients with default settings that write and read all the time, and when they have recovered from a fault."""
import functools
import math
import os
import statistics
import subprocess
import sys
import threading
import time

from . import tools

PARTITIONS = 6
EVENTS = "acknowledged", "consumed"
BASELINE_S = 3
MARGIN_S = 0.3  # well below one slow sync


@functools.cache
def python_with_librdkafka():
    """None if there is none. Debian's package is only for the system's Python."""
    for python in filter(os.path.exists, (sys.executable, "/usr/bin/python3")):
        if subprocess.run([python, "-c", "import confluent_kafka"], stderr=subprocess.DEVNULL).returncode == 0:
            return python
    return None


def command(library, *arguments):
    if library == "Java":
        return tools.java(tools.PROGRAMS / "SteadyClient.java", *arguments, jars=tools.MILLRACE_JARS, heap="128m")
    return tools.words(python_with_librdkafka(), tools.PROGRAMS / "steady_client.py", *arguments)


class SteadyClient(threading.Thread):
    """A process with a producer and a member of a group. This thread notes when it prints each event."""

    def __init__(self, library, cluster, topic, group):
        super().__init__(daemon=True)
        self.library, self.topic, self.group = library, topic, group
        self.arguments, self.log = (cluster.bootstrap, topic, PARTITIONS), cluster.state / f"{library}.txt"
        self.times = {event: {} for event in ("sent", *EVENTS)}  # by the value of the record

    def __enter__(self):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(command(self.library, *self.arguments, self.group),
                                            stdout=subprocess.PIPE, stderr=log, text=True)
        self.start()
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.join()

    def run(self):
        for line in self.process.stdout:
            event, _, value = line.strip().partition(" ")
            if event in self.times:
                self.times[event].setdefault(value, time.monotonic())

    def is_steady(self):
        """Whether it has run for a while, and no record has been slow lately."""
        since = time.monotonic() - BASELINE_S
        spans = [span for event in EVENTS for span in self._spans(event)]
        return (any(end < since for _, end in spans)
                and all(end - sent < MARGIN_S for sent, end in spans if end > since))

    def recovery_s(self, event, began):
        """The time from `began` until the event of the last slow record; 0 if no record was slow."""
        if self.process.poll() is not None:
            return math.inf
        spans = self._spans(event)
        earlier_s = statistics.median(end - sent for sent, end in spans if began - BASELINE_S < end < began)
        return max([0] + [end - began for sent, end in spans if end - sent > earlier_s + MARGIN_S])

    def _spans(self, event):
        """When each record was sent, and when it had the event: now, if it still waits."""
        now = time.monotonic()
        return [(sent, self.times[event].get(value, now)) for value, sent in self.times["sent"].copy().items()]

    def count_lost(self):
        """Reads the topic again, after the process has ended."""
        return len(self.times["acknowledged"].keys() - tools.output(*command("librdkafka", *self.arguments)).split())
