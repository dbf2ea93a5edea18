package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import java.io.IOException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Input whose next record can be checked before it is taken. Belongs to one thread.
final class PeekingSource implements RecordSource {

    /// Called when the first record is needed, because opening standard input waits for its first bytes.
    @FunctionalInterface
    interface Opener {
        RecordSource open() throws CommandException, IOException;
    }

    private final Opener opener;
    private @Nullable RecordSource source;
    private @Nullable ProducerRecord<byte[], byte[]> peeked;
    private boolean hasPeeked;

    PeekingSource(Opener opener) {
        this.opener = opener;
    }

    /// What [#next] will return.
    @Nullable
    ProducerRecord<byte[], byte[]> peek() throws CommandException, IOException {
        if (source == null) source = opener.open();
        if (!hasPeeked) peeked = source.next();
        hasPeeked = true;
        return peeked;
    }

    @Override
    public @Nullable ProducerRecord<byte[], byte[]> next() throws CommandException, IOException {
        var record = peek();
        hasPeeked = false;
        return record;
    }
}
