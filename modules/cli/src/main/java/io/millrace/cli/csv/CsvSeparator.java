package io.millrace.cli.csv;

import io.millrace.cli.command.CommandException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Finds the character that separates the cells of a table.
final class CsvSeparator {

    private static final List<Character> CANDIDATES = List.of(',', ';', '\t', '|');

    /// Later lines have no influence.
    private static final int SAMPLE_LINES = 200;

    /// How well a candidate splits the sample.
    ///
    /// @param splitLines   the lines with more than one cell
    /// @param regularLines those of them that have the most frequent number of cells
    /// @param cells        that number
    private record Fit(char separator, int splitLines, int regularLines, int cells) {}

    private static final Comparator<Fit> ORDER = Comparator.comparingInt(Fit::splitLines)
            .thenComparingInt(Fit::regularLines)
            .thenComparingInt(Fit::cells);

    private CsvSeparator() {}

    /// The candidate that fits best; a comma if the table has one column.
    ///
    /// @throws CommandException if two candidates fit equally well
    static char detect(String text) throws CommandException {
        var fits = CANDIDATES.stream()
                .map(candidate -> measure(text, candidate))
                .sorted(ORDER.reversed())
                .toList();
        var best = fits.getFirst();
        if (best.splitLines() > 0 && ORDER.compare(best, fits.get(1)) == 0)
            throw CommandException.usage(
                    "both %s and %s could separate the cells"
                            .formatted(
                                    quote(best.separator()), quote(fits.get(1).separator())),
                    "choose one: --csv-separator " + quote(fits.get(1).separator()));
        return best.separator();
    }

    private static Fit measure(String text, char separator) {
        var counts = cellCounts(new CsvLines(text, separator));
        var split = counts.stream().filter(count -> count > 1).toList();
        // a few cells of a single column may contain the candidate
        if (split.isEmpty() || (2 * split.size() < counts.size() && counts.getLast() == 1))
            return new Fit(separator, 0, 0, 0);
        int usual = Collections.max(split, Comparator.comparingInt(count -> Collections.frequency(split, count)));
        return new Fit(separator, split.size(), Collections.frequency(split, usual), usual);
    }

    private static List<Integer> cellCounts(CsvLines lines) {
        var counts = new ArrayList<Integer>();
        var cursor = lines.cursor();
        try {
            for (var line = cursor.next(); line != null && counts.size() < SAMPLE_LINES; line = cursor.next())
                counts.add(line.cells().size());
        } catch (CommandException _) {
            // Quotes look wrong with the wrong separator. With the chosen separator, the table reports the line.
        }
        return counts;
    }

    private static String quote(char separator) {
        return separator == '\t' ? "'\\t'" : "'" + separator + "'";
    }
}
