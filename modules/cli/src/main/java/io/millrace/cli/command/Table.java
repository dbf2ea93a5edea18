package io.millrace.cli.command;

import io.millrace.model.NameText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Prints rows under headings, in aligned columns two spaces apart. Columns of numbers are aligned right.
public final class Table {

    private static final String BOLD = "\u001b[1m";
    private static final String RESET = "\u001b[0m";

    private final List<String> headings;
    private final List<List<Object>> rows = new ArrayList<>();

    public Table(String... headings) {
        this.headings = List.of(headings);
    }

    /// Adds a row; null is printed as `-`.
    public Table addRow(@Nullable Object... cells) {
        if (cells.length != headings.size()) {
            throw new IllegalArgumentException(cells.length + " cells under " + headings.size() + " headings");
        }
        var row = new ArrayList<Object>();
        for (var cell : cells) row.add(cell instanceof Number ? cell : NameText.printable(Objects.toString(cell, "-")));
        rows.add(row);
        return this;
    }

    /// @param style whether to print the headings in bold
    public void print(StandardOutput out, boolean style) {
        int columns = headings.size();
        var widths = new int[columns];
        var rightAligned = new boolean[columns];
        for (int c = 0; c < columns; c++) {
            int column = c;
            widths[c] = width(headings.get(c));
            for (var row : rows)
                widths[c] = Math.max(widths[c], width(row.get(c).toString()));
            rightAligned[c] = rows.stream().anyMatch(row -> row.get(column) instanceof Number)
                    && rows.stream()
                            .allMatch(row -> row.get(column) instanceof Number
                                    || row.get(column).equals("-")
                                    || row.get(column).equals("?"));
        }
        var head = formatRow(headings, widths, rightAligned);
        out.print((style ? BOLD + head + RESET : head) + "\n");
        for (var row : rows) out.println(formatRow(row, widths, rightAligned));
    }

    private static String formatRow(List<?> cells, int[] widths, boolean[] rightAligned) {
        var line = new StringBuilder();
        for (int c = 0; c < cells.size(); c++) {
            var text = cells.get(c).toString();
            var padding = " ".repeat(widths[c] - width(text));
            if (c > 0) line.append("  ");
            line.append(rightAligned[c] ? padding + text : text + padding);
        }
        return line.toString().stripTrailing();
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
