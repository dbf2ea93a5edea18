package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ImageMismatchException;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Reads and creates metadata logs without a quorum, for its recovery. Blocks, so it must not be used on an event
/// loop.
public final class OfflineMetadataLog {

    private static final long TIMEOUT_S = 60;

    /// The files of a log.
    public interface Entries {

        /// Passes the snapshot and all later entries to `reader`, committed or not.
        ///
        /// @return the term of the last one
        long replay(MetadataLog.Reader reader) throws IOException;
    }

    private final MetadataLog log;
    private final long term;
    private EntryId lastEntry = EntryId.NONE;

    private OfflineMetadataLog(MetadataLog log, long term) {
        this.log = log;
        this.term = term;
    }

    /// The metadata at the end of a log. Entries count although this voter does not know them to be committed:
    /// with the lost voters, it may have been the majority for them.
    public static LoggedMetadata read(Entries entries) throws IOException {
        var loader = new MetadataLoader(new Leadership());
        try {
            long term = entries.replay(loader);
            return new LoggedMetadata(
                    term, ImageSnapshot.decode(loader.takeSnapshot()).image());
        } catch (UnreadableRecordException | ImageMismatchException | IllegalArgumentException e) {
            throw new IOException("the metadata log cannot be read: " + e.getMessage(), e);
        }
    }

    /// Writes an image to a new log that has a single voter, and closes the log.
    public static void create(MetadataLog log, ClusterImage image) throws IOException, InterruptedException {
        try (log) {
            var leadership = new Leadership();
            log.start(new MetadataLoader(leadership));
            new OfflineMetadataLog(log, leadership.term.get(TIMEOUT_S, TimeUnit.SECONDS)).append(image.records());
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the new metadata log has not started: " + e, e);
        }
    }

    /// The entry in term 1 with which a simulated log begins instead.
    public static byte[] firstEntry(ClusterImage image) {
        return new LogEntry(new EntryId(1, 1), EntryId.NONE, image.records()).encode();
    }

    private void append(List<MetadataRecord> records) throws IOException, InterruptedException {
        var entry = new LogEntry(new EntryId(term, lastEntry.sequence() + 1), lastEntry, records);
        byte[] bytes = entry.encode();
        if (bytes.length > log.maxEntryBytes() && records.size() > 1) {
            append(records.subList(0, records.size() / 2));
            append(records.subList(records.size() / 2, records.size()));
            return;
        }
        var completions = new ArrayBlockingQueue<Runnable>(1);
        var outcome = log.propose(bytes, completions::add);
        var completion = completions.poll(TIMEOUT_S, TimeUnit.SECONDS);
        if (completion == null) throw new IOException("the new metadata log does not commit");
        completion.run();
        if (outcome.value() instanceof MetadataLog.Lost(var why))
            throw new IOException("the new metadata log cannot be written: " + why);
        lastEntry = entry.id();
    }

    /// Waits for the first term of a log. Its later failures show in the outcomes of proposals.
    private static final class Leadership implements MetadataLoader.Listener {

        final CompletableFuture<Long> term = new CompletableFuture<>();

        @Override
        public void onBecameLeader(long number) {
            term.complete(number);
        }

        @Override
        public void onFailed(String why, boolean isDiskFull) {
            term.completeExceptionally(new IOException(why));
        }

        @Override
        public void onApplied(MetadataLoader.Applied applied) {}

        @Override
        public void onLeadershipLost() {}

        @Override
        public void onLeaderChanged(int node) {}

        @Override
        public void onRemovedFromVoters() {}
    }
}
