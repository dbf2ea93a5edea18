package io.millrace.cli.command;

import java.io.Writer;

/// Adapts [StandardOutput] to a `Writer`, through which picocli prints the help.
public final class StandardOutputWriter extends Writer {

    private final StandardOutput out;

    public StandardOutputWriter(StandardOutput out) {
        this.out = out;
    }

    @Override
    public void write(char[] chars, int from, int count) {
        out.print(new String(chars, from, count));
    }

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public void close() {
        out.flush();
    }
}
