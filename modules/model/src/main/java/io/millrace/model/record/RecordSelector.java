package io.millrace.model.record;

import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.filter.HeaderValues;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Selects the records of a batch that match a filter, while [RecordScanner] looks at them. Can be used for one
/// batch after the other, by one thread at a time.
///
/// Nothing is copied if every record of an uncompressed batch matches.
public final class RecordSelector {

    /// Of a compressed batch, no more than this is copied: a small batch can have 64 MiB of records.
    static final int MAX_COPIED_BYTES = 4 << 20;

    private final HeaderFilter filter;
    private final HeaderValues headers;

    /// The header of a batch, which [Selection.Part#complete] writes, and the selected records.
    private byte[] selected = new byte[0];

    private int selectedBytes;
    private int selectedCount;
    private int count;
    private int lastOffsetDelta;
    private final BitSet kept = new BitSet();
    private boolean isCompressed;
    private boolean isCopying;

    /// The selected records of the current piece, which are copied together: where they begin and end. Those that
    /// follow each other have one beginning and one end.
    private int[] runs = new int[16];

    private int runsLength;
    private @Nullable ByteBuffer piece;

    public RecordSelector(HeaderFilter filter) {
        this.filter = filter;
        this.headers = filter.newValues();
    }

    /// The headers of the current record.
    HeaderValues headers() {
        return headers;
    }

    /// Begins with another batch.
    void start(RecordBatch batch) {
        isCompressed = batch.isCompressed();
        isCopying = true;
        kept.clear();
        selectedBytes = RecordBatch.HEADER_BYTES;
        selectedCount = 0;
        count = 0;
        runsLength = 0;
        piece = null;
    }

    /// Ends a record. Its bytes are `earlier`, and after them those in `piece` from `from` to `to`.
    ///
    /// @param earlierBytes if more than [#MAX_COPIED_BYTES], `earlier` lacks them
    void add(int offsetDelta, byte[] earlier, int earlierBytes, ByteBuffer piece, int from, int to) {
        count++;
        if (!filter.matches(headers)) return;
        selectedCount++;
        lastOffsetDelta = offsetDelta;
        kept.set(count - 1);
        if (!isCopying) return;
        this.piece = piece;
        if (earlierBytes > 0) {
            if (!reserve(earlierBytes)) return;
            System.arraycopy(earlier, 0, selected, selectedBytes, earlierBytes);
            selectedBytes += earlierBytes;
        } else if (runsLength > 0 && runs[runsLength - 1] == from) {
            runs[runsLength - 1] = to;
            return;
        }
        if (runsLength == runs.length) runs = Arrays.copyOf(runs, 2 * runs.length);
        runs[runsLength++] = from;
        runs[runsLength++] = to;
    }

    /// Copies what is selected of the current piece, because its bytes are about to change.
    void copyRuns() {
        if (piece == null) return;
        int length = 0;
        for (int i = 0; i < runsLength; i += 2) length += runs[i + 1] - runs[i];
        if (!reserve(length)) return;
        for (int i = 0; i < runsLength; i += 2) {
            piece.get(runs[i], selected, selectedBytes, runs[i + 1] - runs[i]);
            selectedBytes += runs[i + 1] - runs[i];
        }
        runsLength = 0;
        piece = null;
    }

    /// Most batches have one piece, so the first allocation is exact. False if copying has ended.
    private boolean reserve(int length) {
        int needed = Math.addExact(selectedBytes, length);
        if (isCompressed && needed > MAX_COPIED_BYTES) {
            isCopying = false;
            piece = null;
            return false;
        }
        if (needed > selected.length)
            selected = Arrays.copyOf(selected, Math.max(needed, selected.length + selected.length / 2));
        return true;
    }

    /// What was selected of `batch`, which has been scanned to its end, and still has its records.
    public Selection finish(RecordBatch batch) {
        if (selectedCount == 0) return Selection.Whole.NONE;
        if (selectedCount == count) return Selection.Whole.ALL;
        copyRuns();
        if (!isCopying) return new Selection.Uncopied((BitSet) kept.clone());
        var bytes = ByteBuffer.wrap(selected, 0, selectedBytes);
        selected = new byte[0];
        return new Selection.Part(bytes, selectedCount, lastOffsetDelta, batch.baseTimestampMs());
    }
}
