package io.millrace.faults.soak;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Draws [Trends] as an SVG image, with a panel for each measure that has samples. Every axis begins at 0.
final class TrendPlot {

    private static final int WIDTH = 390;
    private static final int HEIGHT = 110;
    private static final int MARGIN = 55;
    private static final List<String> COLOURS = List.of("#0b5cad", "#e69f00", "#999999");

    private TrendPlot() {}

    /// @param duration the label at the end of the time axis
    static String svg(Trends trends, String duration) {
        var panels = new StringBuilder();
        int count = 0;
        for (var measure : Trends.Measure.values()) {
            if (trends.series(measure).isEmpty()) continue;
            int left = MARGIN + count % 2 * (WIDTH + MARGIN);
            int top = MARGIN / 2 + count / 2 * (HEIGHT + MARGIN);
            panels.append("<g transform='translate(%d %d)'>%n%s</g>%n"
                    .formatted(left, top, panel(measure.title, trends.series(measure), duration)));
            count++;
        }
        return """
            <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>
            <rect width='100%%' height='100%%' fill='white'/>
            %s</svg>
            """.formatted(2 * (WIDTH + MARGIN) + MARGIN / 2, Math.ceilDiv(count, 2) * (HEIGHT + MARGIN), panels);
    }

    private static String panel(String title, Map<String, List<Double>> series, String duration) {
        double highest =
                Math.ceil(series.values().stream().flatMap(List::stream).reduce(1.0, Math::max));
        int samples = series.values().stream().mapToInt(List::size).max().orElse(1);
        var panel = new StringBuilder("""
            <text y='-9' font-weight='bold'>%s</text>
            <path d='M0 0V%2$dH%3$d' fill='none' stroke='black'/>
            <g text-anchor='end'><text x='-5' y='8'>%4$.0f</text><text x='-5' y='%2$d'>0</text>
            <text x='%3$d' y='%2$d' dy='15'>%5$s</text></g>
            """.formatted(title, HEIGHT, WIDTH, highest, duration));
        int index = 0;
        for (var line : series.entrySet()) {
            var values = line.getValue();
            var points = IntStream.range(0, values.size())
                    .mapToObj(i -> WIDTH * (i + 1) / samples + "," + Math.round(HEIGHT * (1 - values.get(i) / highest)))
                    .collect(Collectors.joining(" "));
            panel.append("""
                <polyline points='%s' fill='none' stroke='%s' stroke-width='%d'/>
                <text x='%d' y='-9' fill='%2$s'>%s</text>
                """.formatted(
                            points,
                            COLOURS.get(index),
                            index == 0 ? 2 : 1,
                            WIDTH - MARGIN * (series.size() - index),
                            line.getKey()));
            index++;
        }
        return panel.toString();
    }
}
