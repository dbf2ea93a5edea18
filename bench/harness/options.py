"""The options of a run."""
import math
from dataclasses import dataclass

QUICK_SECONDS = 1
QUICK_DIVISOR = 100


@dataclass(frozen=True)
class Options:
    quick: bool
    only: str | None  # "millrace" or "kafka"
    retries: int
    millrace_settings: tuple[str, ...]
    partitions: tuple[int, ...]  # the sizes of the table `scale`
    loads: tuple[str, ...] = ()  # the names of the measurements to run; empty for all
    rounds: int = 1  # of the measurements on warm brokers
    max_seconds: float = math.inf  # of a load
    warm_up_s: float = 60  # for each node

    def selects(self, name):
        return not self.loads or name in self.loads

    def seconds(self, full):
        """The duration of a load that lasts `full` seconds in a full run."""
        return min(full, QUICK_SECONDS if self.quick else self.max_seconds)

    def count(self, full):
        """The number of records, requests, partitions or rounds, of which a full run has `full`."""
        return max(1, int(full) // QUICK_DIVISOR if self.quick else int(full))
