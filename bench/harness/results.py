"""The figures of one table."""
import statistics


class Results:
    def __init__(self):
        self.figures = {}  # column -> "load.figure" -> a value for each repetition
        self.failures = []

    def add(self, column, load, figures):
        for name, value in figures.items():
            if isinstance(value, (int, float)):
                self.figures.setdefault(column, {}).setdefault(f"{load}.{name}", []).append(value)

    def median(self, column, key):
        """None if the figure was not measured."""
        values = self.figures.get(column, {}).get(key)
        return statistics.median(values) if values else None

    def max_other_cores(self):
        """The most that other processes have used during any load."""
        return max((max(values) for figures in self.figures.values() for key, values in figures.items()
                    if key.endswith(".other_cores")), default=0)
