"""The controller of 100 nodes with a million partitions; see programs/controller/ControllerScale.java."""
import json

from harness import system, tools
from harness.cluster import MILLRACE
from harness.table import Row, Table, failures_recorded

TOPICS = 10_000
PROGRAM = tools.PROGRAMS / "controller/ControllerScale.java"
FOLDER = tools.SCRATCH / "controller"
TIMES = "ms: done; on all nodes; longest iteration; its CPU", "committed_ms", "ms", "loop_ms", "loop_cpu_ms"


class ScriptedCluster:
    """A step without brokers: the program has its own nodes."""
    names = ("controller",)

    def run(self, options, _repetition, results):
        if options.only not in (None, MILLRACE.product):
            return
        # the quorum replaces classes of Ratis, so it comes first on the class path
        jars = f"{next(tools.MILLRACE_JARS.glob('*quorum*.jar'))}:{tools.MILLRACE_JARS}"
        java, *arguments = tools.java(PROGRAM, FOLDER, options.count(TOPICS), jars=jars, heap="4g")
        with failures_recorded(results, MILLRACE.column):
            system.remove(FOLDER)
            try:
                printed = tools.output(java, "-XX:+UseCompactObjectHeaders", "-XX:+AlwaysPreTouch", *arguments)
            finally:
                system.remove(FOLDER)
            for figures in map(json.loads, printed.splitlines()):
                results.add(MILLRACE.column, figures["name"], figures)


TABLE = Table(
    "The controller with a million partitions",
    [MILLRACE.column],
    [ScriptedCluster()],
    [Row("create 10,000 topics", "create", *TIMES),
     Row("create one more", "one_topic", *TIMES),
     Row("a node with 10,000 leaders is killed", "fence", *TIMES),
     Row("it registers, and fetches the image", "restart", *TIMES),
     Row("it joins 30,000 ISRs", "rejoin", *TIMES),
     Row("it leads again", "preferred", *TIMES),
     Row("hash of the image", "hash", *TIMES),
     Row("10,000 small commands, with a snapshot", "commands", *TIMES),
     Row("load reports and 20,000 moves for a new node", "plan", *TIMES),
     Row("controlled shutdown", "shutdown", *TIMES),
     Row("the controller is killed, and its successor fences it", "failover", *TIMES),
     Row("the image", "image", "MB of heap", "mb")])
