"""Targets that run at the same time and are measured in turn, and the Java programs that generate their load."""
import argparse
import contextlib
import json
import os
import subprocess

from .harness import HERE, SCRATCH, Failed, broker, log, suite

PORTS = 19400  # of the first target; each one has ten


class RunningTarget:
    """A target's broker, and the report for its rows."""

    def __init__(self, b, report):
        self.broker, self.report, self.row = b, report, report.row

    @property
    def bootstrap(self):
        return self.broker.target.bootstrap


@contextlib.contextmanager
def running_targets(o, reports, settings=""):
    """Starts a broker on empty storage for each report. Only Millrace's scripts apply `settings`."""
    os.environ["BENCH_SETTINGS"] = settings
    with contextlib.ExitStack() as stack:
        found = []
        for i, report in enumerate(reports):
            os.environ["BENCH_PORT"] = str(PORTS + 10 * i)
            options = argparse.Namespace(target=o.targets[report.name], name=f"{report.name}-{i}", quiet_wait=o.quiet_wait)
            found.append(RunningTarget(stack.enter_context(broker(options)), report))
        yield found


def in_turn(o, all_targets):
    """Yields each target once per repetition."""
    for rep in range(o.reps):
        for target in all_targets:
            target.report.rep = rep
            suite.wait_quiet(o.quiet_wait)
            yield target


class Program:
    """One of the Java programs in this directory. Each line of its input starts a run, whose result is a line of JSON. The
    process stays between the runs, so that its code remains compiled."""

    def __init__(self, name, *args):
        self.name, self.process = name, subprocess.Popen(
            [suite.JAVA, "-Xms512m", "-Xmx512m", f"-Dlog4j2.configurationFile={suite.HERE}/client/log4j2.properties",
             "-cp", f"{SCRATCH}/lib-client/*", os.path.join(HERE, f"{name}.java"), *map(str, args)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def run(self, *words):
        self.process.stdin.write(" ".join(map(str, words)) + "\n")
        self.process.stdin.flush()
        return self.answer()

    def answer(self):
        """The next line of JSON; other lines are warnings of its clients, and logged."""
        for line in self.process.stdout:
            if line.startswith("{"):
                return json.loads(line)
            log(f"   {self.name}: {line.strip()}")
        raise Failed(f"{self.name} exited with {self.process.wait()}")

    def measured(self, b, *words):
        """One run, with the CPU and memory of the broker and the CPU of the program."""
        own, window = sum(suite.proc_cpu(self.process.pid)), suite.Window(b.target.pids)
        m = self.run(*words)
        m.update(window.close(), **suite.memory_mb(b.target.pids))
        m["client_cpu_s"] = sum(suite.proc_cpu(self.process.pid)) - own
        m["other_cores"] = max(0.0, m["other_cores"] - m["client_cpu_s"] / m["wall_s"])
        return m
