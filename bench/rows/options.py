"""The options of scripts that measure several targets in turn. Needs no harness."""
import argparse
import os


def parser(description, items):
    p = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--target", required=True, action="append", metavar="NAME=DIR", help="a directory with start-single and stop")
    p.add_argument("--items", default="all", help="comma-separated, or all: " + " ".join(items))
    p.add_argument("--reps", type=int, default=1)
    p.add_argument("--out", help="JSON lines, appended to")
    p.add_argument("--seconds", type=float, default=10.0, help="of a load with a fixed duration (%(default)s)")
    p.add_argument("--warmup", type=float, default=10.0, help="seconds of each load that are not measured (%(default)s)")
    p.add_argument("--quiet-wait", type=float, default=20, help="seconds to wait for a quiet machine before a row (%(default)s)")
    return p


def parse(p, items):
    o = p.parse_args()
    o.targets = {name: os.path.abspath(path) for name, path in (t.split("=", 1) for t in o.target)}
    o.items = items if o.items == "all" else o.items.split(",")
    if unknown := set(o.items) - set(items):
        p.error(f"--items: no {', '.join(unknown)}; some of {' '.join(items)}")
    return o
