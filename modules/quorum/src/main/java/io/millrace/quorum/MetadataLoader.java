package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the entries of the metadata log to the metadata image, on the thread of the log, and passes new images
/// to the quorum.
///
/// Invariant: an entry is applied only if it was based on the last applied one; otherwise it has no effect. All
/// entries that are available together become one image, so replaying a long log does not create thousands.
final class MetadataLoader implements MetadataLog.Reader {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataLoader.class);

    /// After this many records an intermediate image is created, which limits the memory for a long log.
    private static final int MAX_PENDING_RECORDS = 10_000;

    /// A new committed image.
    ///
    /// @param lastEntry the last entry in the image
    /// @param dropped   the entries that were ignored since the previous image
    /// @param entries   the entries since the previous image; null when there are too many, or the image came from
    ///                  a snapshot
    record Applied(
            ClusterImage image,
            EntryId lastEntry,
            List<EntryId> dropped,
            @Nullable List<RecentEntries.Entry> entries) {}

    /// Notified by the loader. Called on the thread of the log; must not block.
    interface Listener {

        void onApplied(Applied applied);

        void onBecameLeader(long term);

        void onLeadershipLost();

        void onLeaderChanged(int node);

        void onFailed(String why, boolean isDiskFull);

        void onRemovedFromVoters();
    }

    private final Listener listener;
    private final List<MetadataRecord> pendingRecords = new ArrayList<>();
    private final List<EntryId> dropped = new ArrayList<>();
    private final List<RecentEntries.Entry> entries = new ArrayList<>();
    /// Whether the entries since the last published image are not available: there were too many, or a snapshot
    /// was loaded.
    private boolean isFullImage;

    private ClusterImage image = ClusterImage.EMPTY;
    private EntryId lastEntry = EntryId.NONE;
    private long entryBytes;
    private long lastReadIndex;
    private long publishedIndex;

    MetadataLoader(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void loadSnapshot(long index, byte[] snapshot) throws IOException {
        try {
            var decoded = ImageSnapshot.decode(snapshot);
            pendingRecords.clear();
            isFullImage = true;
            entries.clear();
            image = decoded.image();
            lastEntry = decoded.lastEntry();
            lastReadIndex = image.index();
        } catch (UnreadableRecordException e) {
            throw new IOException("the metadata snapshot at index " + index + " cannot be read: " + e.getMessage(), e);
        }
        publish();
    }

    @Override
    public void apply(long index, byte[] stored) {
        byte[] bytes = Deflated.original(stored);
        var entry = LogEntry.decode(bytes);
        lastReadIndex = index;
        if (entry.previous().equals(lastEntry)) {
            lastEntry = entry.id();
            pendingRecords.addAll(entry.records());
            if (!isFullImage) entries.add(new RecentEntries.Entry(index, LogEntry.encodedRecords(bytes)));
            entryBytes += bytes.length;
        } else {
            LOG.warn(
                    "ignored metadata entry {} at index {}: it was based on {}, but the last applied entry is {}",
                    entry.id(),
                    index,
                    entry.previous(),
                    lastEntry);
            dropped.add(entry.id());
        }
        if (pendingRecords.size() > MAX_PENDING_RECORDS) applyPending();
    }

    @Override
    public void onCaughtUp() {
        if (lastReadIndex == publishedIndex) return;
        applyPending();
        publish();
    }

    @Override
    public byte[] takeSnapshot() {
        applyPending();
        return new ImageSnapshot(lastEntry, image).encode();
    }

    @Override
    public void onBecameLeader(long term) {
        listener.onBecameLeader(term);
    }

    @Override
    public void onLeadershipLost() {
        listener.onLeadershipLost();
    }

    @Override
    public void onLeaderChanged(int node) {
        listener.onLeaderChanged(node);
    }

    @Override
    public void onFailed(String why, boolean isDiskFull) {
        listener.onFailed(why, isDiskFull);
    }

    @Override
    public void onRemovedFromVoters() {
        listener.onRemovedFromVoters();
    }

    private void applyPending() {
        if (lastReadIndex == image.index()) return;
        image = image.after(pendingRecords, lastReadIndex);
        if (entryBytes > RecentEntries.maxBytes(image)) {
            isFullImage = true;
            entries.clear();
        }
        pendingRecords.clear();
    }

    private void publish() {
        listener.onApplied(
                new Applied(image, lastEntry, List.copyOf(dropped), isFullImage ? null : List.copyOf(entries)));
        dropped.clear();
        entries.clear();
        entryBytes = 0;
        isFullImage = false;
        publishedIndex = image.index();
    }
}
