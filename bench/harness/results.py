"""The figures of one table."""
import math
import statistics

OVERLOADED = "overloaded"  # instead of a latency
NOT_RECOVERED = "not recovered"  # instead of the time of a recovery
INFINITE = OVERLOADED, NOT_RECOVERED


class Results:
    def __init__(self, figures=None):
        self.figures = figures or {}  # column -> "load.figure" -> a value for each repetition
        self.failures = []

    def add(self, column, load, figures):
        for name, value in figures.items():
            if isinstance(value, (int, float)) or value in INFINITE:
                self.figures.setdefault(column, {}).setdefault(f"{load}.{name}", []).append(value)

    def values(self, column, key):
        """The latency of an overloaded broker is infinite, and so is a recovery that was not seen."""
        return [math.inf if value in INFINITE else value for value in self.figures.get(column, {}).get(key, [])]

    def median(self, column, key):
        """None if the figure was not measured."""
        values = self.values(column, key)
        return statistics.median(values) if values else None

    def max_other_cores(self):
        """The most that other processes have used during any load."""
        return max((max(values) for figures in self.figures.values() for key, values in figures.items()
                    if key.endswith(".other_cores")), default=0)
