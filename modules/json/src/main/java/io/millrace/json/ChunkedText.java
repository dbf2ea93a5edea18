package io.millrace.json;

import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/// Collects text within a [TreeBudget]. A `StringWriter` would take three times its size.
final class ChunkedText extends Writer {

    private final List<String> chunks = new ArrayList<>();
    private final TreeBudget budget;

    ChunkedText(TreeBudget budget) {
        this.budget = budget;
    }

    @Override
    public void write(char[] chars, int first, int length) {
        chunks.add(budget.counted(new String(chars, first, length)));
    }

    String join() {
        if (chunks.size() == 1) return chunks.getFirst();
        int bytesPerChar =
                chunks.stream().mapToInt(TreeBudget::bytesPerChar).max().orElse(1);
        budget.count(bytesPerChar * chunks.stream().mapToLong(String::length).sum());
        return String.join("", chunks);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
