package io.millrace.disk;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Keeps recently used segment files of one event loop open, and closes the least recently used ones when
/// there are too many: first those of closed segments, then those of active segments. Belongs to the event
/// loop.
public final class OpenFileCache {

    /// The owner of an open file.
    public interface Entry {

        /// Closes the file; the owner opens it again when it needs it.
        void closeFile();
    }

    private final OpenFileLimit limit;
    private final SequencedSet<Entry> closedSegments = new LinkedHashSet<>();
    private final SequencedSet<Entry> activeSegments = new LinkedHashSet<>();

    OpenFileCache(OpenFileLimit limit) {
        this.limit = limit;
    }

    /// Call this after `owner` opened or used the file of a closed segment.
    public void onClosedSegmentUsed(Entry owner) {
        touch(closedSegments, owner);
    }

    /// Call this after `owner` opened or used the file of an active segment.
    public void onActiveSegmentUsed(Entry owner) {
        touch(activeSegments, owner);
    }

    private void touch(SequencedSet<Entry> entries, Entry owner) {
        int oldSize = entries.size();
        entries.addLast(owner);
        if (entries.size() == oldSize) return;
        int maxFiles = limit.maxCachedFilesPerLoop();
        while (closedSegments.size() + activeSegments.size() > maxFiles) evictOne(owner);
    }

    private void evictOne(Entry justUsed) {
        boolean hasClosedSegment =
                !closedSegments.isEmpty() && !closedSegments.getFirst().equals(justUsed);
        var entries = hasClosedSegment ? closedSegments : activeSegments;
        entries.removeFirst().closeFile();
    }

    /// Call this after `owner` closed its file by itself.
    public void remove(Entry owner) {
        closedSegments.remove(owner);
        activeSegments.remove(owner);
    }

    /// Whether the limit on open files is reached, so that only indispensable files may be opened.
    public boolean isLimitReached() {
        return limit.isLimitReached();
    }
}
