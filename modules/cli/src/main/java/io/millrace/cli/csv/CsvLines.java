package io.millrace.cli.csv;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.millrace.cli.command.CommandException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a text into lines of cells, by the rules of RFC 4180. A line goes on while a quote is open.
final class CsvLines {

    /// A line that has at least one cell that is not blank.
    ///
    /// @param number     of the line in which it begins, from 1
    /// @param isAfterGap whether there is an empty line directly above it
    record Line(long number, List<String> cells, boolean isAfterGap) {

        long filledCells() {
            return cells.stream().filter(cell -> !cell.isBlank()).count();
        }

        /// The number of cells up to the last that is not blank.
        int width() {
            int width = cells.size();
            while (width > 0 && cells.get(width - 1).isBlank()) width--;
            return width;
        }
    }

    /// Appended as a last line; no text has this character. The library accepts a quote that is never closed, and
    /// then this line is in a cell.
    private static final String END = "\0";

    private static final String QUOTING = "within quotes, a quote is written twice: \"a 5\"\" disk\"";

    private final String text;
    private final char separator;

    CsvLines(String text, char separator) {
        this.text = text + "\n" + END;
        this.separator = separator;
    }

    /// Begins at the first line.
    Cursor cursor() {
        return new Cursor(CsvReader.builder()
                .fieldSeparator(separator)
                .skipEmptyLines(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .trimWhitespacesAroundQuotes(true)
                .ofCsvRecord(text)
                .iterator());
    }

    /// A position in the text.
    static final class Cursor {

        private final Iterator<CsvRecord> records;
        private long lastNumber;

        private Cursor(Iterator<CsvRecord> records) {
            this.records = records;
        }

        /// The next line that is not empty; null at the end.
        ///
        /// @throws CommandException if its quotes are wrong
        @Nullable
        Line next() throws CommandException {
            try {
                for (boolean isAfterGap = false; records.hasNext(); isAfterGap = true) {
                    var record = records.next();
                    var line = new Line(record.getStartingLineNumber(), record.getFields(), isAfterGap);
                    lastNumber = line.number();
                    if (line.cells().equals(List.of(END))) return null;
                    if (line.cells().getLast().endsWith(END))
                        throw CommandException.usage("line %d: a quote is not closed".formatted(lastNumber), QUOTING);
                    if (line.width() > 0) return line;
                }
                return null;
            } catch (CsvParseException e) {
                var reason = e.getCause() == null ? e : e.getCause();
                throw CommandException.usage(
                        "the row after line %d is not CSV: %s".formatted(lastNumber, reason.getMessage()), QUOTING, e);
            }
        }
    }
}
