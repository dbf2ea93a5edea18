"""What limits Millrace on more cores: small requests with one and with two event loops, and counters of what they share."""
import glob
import os
import re
import statistics
import subprocess
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from . import load
from .harness import SCRATCH, suite
from .targets import in_turn, running_targets

PARTITIONS = 12


def loops(o, reports):
    """Only for the first target, which has to be Millrace."""
    for count in (1, 2):
        with running_targets(o, reports[:1], f"num.network.threads={count}") as (target,):
            b = target.broker
            with load.topic(b, "small", PARTITIONS) as name:
                produce(b, name, o.warmup)
                for _ in in_turn(o, [target]):
                    with target.row(f"loops_{count}") as m:
                        before = counters(b)
                        m.update(produce(b, name, o.seconds))
                        m.update({f"{key}_per_req": (n - before[key]) / m["records"] for key, n in counters(b).items()})
                with target.row(f"loops_{count}_locks") as m:
                    m.update(lock_waits(b, name, o.seconds))
    independent(o, reports)


def independent(o, reports):
    """The limit for two loops on this machine: two brokers with one loop each, which share nothing, at the same time."""
    with running_targets(o, reports[:1] * 2, "num.network.threads=1") as targets, ThreadPoolExecutor() as threads:
        brokers = [target.broker for target in targets]
        for b in brokers:
            load.create(b, {"small": (PARTITIONS, {})})
            produce(b, "small", o.warmup)
        for target in in_turn(o, targets[:1]):
            with target.row("loops_independent") as m:
                results = list(threads.map(lambda b: produce(b, "small", o.seconds), brokers))
                m["req_per_s"] = sum(r["req_per_s"] for r in results)
                m["cpu_s_per_Mreq"] = statistics.mean(r["cpu_s_per_Mreq"] for r in results)


def produce(b, name, seconds):
    return load.run(b, "produce", name, PARTITIONS, "--conns", 16, "--window", 16, "--size", 100, "--seconds", seconds)


def java_tool(name, *args):
    tool = os.path.join(os.path.dirname(suite.JAVA), name)
    return subprocess.run([tool, *map(str, args)], check=True, stdout=subprocess.PIPE, text=True).stdout


def counters(b):
    """Sums over the event loops: tasks from other threads, how often they slept, and the bytes that they allocated."""
    port = re.findall(r"http://127\.0\.0\.1:(\d+)", open(f"{b.state}/broker.log").read())[-1]
    metrics = urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics").read().decode()
    statuses = [open(path).read() for path in glob.glob(f"/proc/{b.pid}/task/*/status")]
    threads = java_tool("jcmd", b.pid, "Thread.print", "-e")
    return {
        "tasks": sum(float(n) for n in re.findall(r"^millrace_loop_tasks_total\S* (\S+)", metrics, re.M)),
        "wakeups": sum(int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", s, re.M)[1]) for s in statuses if "millrace-loop" in s),
        "allocated_bytes": sum(int(n) << 10 * "BKMG".index(unit)
                               for n, unit in re.findall(r'^"millrace-loop.* allocated=(\d+)([BKMG])', threads, re.M)),
    }


def lock_waits(b, name, seconds):
    """How often any thread had to wait for a lock. A load of its own, because recording that takes CPU time."""
    recording = os.path.join(SCRATCH, "locks.jfr")
    event = "+jdk.JavaMonitorEnter"
    java_tool("jcmd", b.pid, "JFR.start", "name=locks", "settings=none", f"{event}#enabled=true", f"{event}#threshold=0ms")
    requests = produce(b, name, seconds)["records"]
    java_tool("jcmd", b.pid, "JFR.stop", "name=locks", f"filename={recording}")
    waits = re.search(r"jdk\.JavaMonitorEnter\s+(\d+)", java_tool("jfr", "summary", recording))
    os.remove(recording)
    return {"lock_waits_per_req": int(waits[1]) / requests}
