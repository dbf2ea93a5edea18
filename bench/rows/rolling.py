"""A rolling restart of a group's members, and how long it delays their records."""
import os
import statistics
import subprocess

from . import load
from .harness import HERE, SCRATCH, Failed, suite
from .targets import in_turn, running_targets

MEMBERS, PARTITIONS, HEARTBEAT_MS = 50, 100, 300
PROGRAM = os.path.join(HERE, "../../testing/acceptance/src/test/java/io/millrace/acceptance/client/RollProgram.java")
SERVER = f"group.consumer.min.heartbeat.interval.ms={HEARTBEAT_MS} group.consumer.heartbeat.interval.ms={HEARTBEAT_MS}"
WORDS = ("moved", "returned", "stayed", "restarted")
CLIENT = {
    "consumer": {},
    "classic": {"heartbeat.interval.ms": HEARTBEAT_MS,
                "partition.assignment.strategy": "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"},
}


def rolling(o, reports):
    """Fifty consumers in one process, and one record per partition every 100 ms."""
    for protocol, settings in CLIENT.items():
        with running_targets(o, reports, SERVER) as all_targets:
            for target in in_turn(o, all_targets):
                with target.row(f"roll_{protocol}_{MEMBERS}") as m, load.topic(target.broker, "rolled", PARTITIONS) as topic:
                    roll(m, target, topic, {"group.protocol": protocol, **settings})


def roll(m, target, topic, settings):
    """One rolling restart by the program of the acceptance test, whose comment explains the output."""
    window = suite.Window(target.broker.target.pids)
    words = {"bootstrap": target.bootstrap, "topic": topic, "partitions": PARTITIONS, "group": f"rollers-{target.report.rep}",
             "members": MEMBERS, **{f"client.{k}": v for k, v in settings.items()}}
    done = subprocess.run(
        [suite.JAVA, "-Xmx1g", f"-Dlog4j2.configurationFile={suite.HERE}/client/log4j2.properties",
         "-cp", f"{SCRATCH}/lib-client/*", PROGRAM, *(f"{k}={v}" for k, v in words.items())],
        stdout=subprocess.PIPE, text=True)
    if done.returncode:
        raise Failed(f"RollProgram ended with {done.returncode}")
    events = {}
    for word, *numbers in (line.split() for line in done.stdout.splitlines()):
        if word in WORDS:  # skip warnings of its clients
            events.setdefault(word, []).append(int(numbers[-1]))
    m.update(moved=len(events["moved"]), returned=len(events.get("returned", ())))
    m["moved_p50_ms"], m["moved_max_ms"] = statistics.median(events["moved"]), max(events["moved"])
    m["stayed_p50_ms"], m["stayed_max_ms"] = statistics.median(events["stayed"]), max(events["stayed"])
    m["restart_p50_ms"] = statistics.median(events["restarted"])
    m.update(window.close())
