"""The results of a run: a line of JSON for each row, and a table at the end."""
import contextlib
import json
import signal
import statistics
import sys
import time

from .harness import Failed, Skipped, log, suite


def reason(e):
    return str(e) if isinstance(e, Failed) else repr(e)


def catch_interrupts():
    """Makes an interrupt end the script like an error, so that brokers are stopped and rows are kept."""
    def interrupt(*_):
        Report.interrupted = True
        for sig in (signal.SIGINT, signal.SIGTERM):
            signal.signal(sig, signal.SIG_IGN)
        sys.exit(130)
    for sig in (signal.SIGINT, signal.SIGTERM):
        signal.signal(sig, interrupt)


class Report:
    """The rows of a run with one target. Writes each row to the file and the log, and a table of all rows."""

    interrupted = False

    def __init__(self, name, out, shown):
        """`name` labels the rows, `out` is a file or None, `shown` the figures for log and table."""
        self.name, self.out, self.shown, self.rows, self.rep = name, out, shown, {}, 0

    @contextlib.contextmanager
    def row(self, name):
        """One row: a dictionary to fill with figures. An error is recorded in the row, next to the figures so far, and
        does not end the run."""
        log(name)
        m = {}
        try:
            yield m
        except Skipped as e:
            m["skipped"] = str(e)
        except Exception as e:
            if Report.interrupted:
                raise SystemExit(130) from e
            m["failed"] = reason(e)
        finally:
            self.add(name, m)

    def add(self, name, m):
        if not m:
            return
        self.rows.setdefault(name, []).append(m)
        log("  ", " ".join(f"{k}={suite.number(m[k])}" for k in self.shown if k in m),
            *(m[k] for k in ("failed", "skipped") if k in m))
        if self.out:
            head = {"name": self.name, "row": name, "rep": self.rep, "when": time.strftime("%Y-%m-%dT%H:%M:%S%z")}
            with open(self.out, "a") as f:
                f.write(json.dumps({**head, **m}) + "\n")

    def table(self):
        """A line per row and figure: median [min .. max]; and the reason for a missing row."""
        lines, medians = [f"{self.name}: median [min .. max]"], suite.medians(self.rows)
        for row, repetitions in self.rows.items():
            for key in (k for k in self.shown if k in medians[row]):
                m = {k: suite.number(v) for k, v in medians[row][key].items()}
                lines.append(f"{row:40} {key:24} {m['median']:>10}   [{m['min']} .. {m['max']}] n={m['n']}")
            lines += [f"{row:40} {k}: {r[k]}" for r in repetitions for k in ("failed", "skipped") if k in r]
        return "\n".join(lines)


def ratios(one, other):
    """A line per row and figure that both have: the median of the ratios of their repetitions, with its range."""
    lines = [f"{one.name} to {other.name}: median [min .. max]"]
    for row in (r for r in one.rows if r in other.rows):
        for key in one.shown:
            pairs = [a[key] / b[key] for a, b in zip(one.rows[row], other.rows[row]) if key in a and b.get(key)]
            if pairs:
                median, low, high = (f"{x:.2f}" for x in (statistics.median(pairs), min(pairs), max(pairs)))
                lines.append(f"{row:40} {key:24} {median:>10}   [{low} .. {high}] n={len(pairs)}")
    return "\n".join(lines)


def run_items(o, items, shown):
    """Runs the items that the options name, each a function of the options and a report for each target. Prints the tables."""
    reports = [Report(name, o.out, shown) for name in o.targets]
    suite.prepare()
    catch_interrupts()
    try:
        for item in o.items:
            try:
                items[item](o, reports)
            except Exception as e:  # outside any row: a broker failed
                reports[0].add(item, {"failed": reason(e)})
    finally:
        for report in reports:
            print("\n" + report.table())
        for other in reports[1:]:
            print("\n" + ratios(reports[0], other))
