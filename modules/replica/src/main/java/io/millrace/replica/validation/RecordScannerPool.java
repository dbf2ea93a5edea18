package io.millrace.replica.validation;

import io.millrace.model.record.BatchDecompressor;
import io.millrace.model.record.RecordScanner;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/// The scanners of this node. Each has buffers that it reuses. Event loops keep theirs; a file thread returns its
/// scanner after each batch. So there are never more than such threads. Thread-safe.
public final class RecordScannerPool {

    private final Supplier<BatchDecompressor> decompressors;
    private final ConcurrentLinkedQueue<RecordScanner> idle = new ConcurrentLinkedQueue<>();

    /// @param decompressors creates a decompressor for a scanner
    public RecordScannerPool(Supplier<BatchDecompressor> decompressors) {
        this.decompressors = decompressors;
    }

    /// An idle scanner, or a new scanner if there is none.
    public RecordScanner take() {
        var scanner = idle.poll();
        return scanner == null ? new RecordScanner(decompressors.get()) : scanner;
    }

    /// The caller does not use `scanner` any more.
    public void giveBack(RecordScanner scanner) {
        idle.add(scanner);
    }
}
