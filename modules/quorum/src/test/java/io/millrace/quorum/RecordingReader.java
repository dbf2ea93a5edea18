package io.millrace.quorum;

import io.millrace.quorum.log.MetadataLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Records the calls of a log, and wakes the event loop of the test. Its snapshot contains everything it has read.
public final class RecordingReader implements MetadataLog.Reader {

    private final Executor loop;
    private final List<String> entries = new ArrayList<>();
    private final List<Long> indexes = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private int caughtUpAt;
    private boolean isHeld;
    private boolean isBlocked;

    public RecordingReader(Executor loop) {
        this.loop = loop;
    }

    /// All entries, those of a snapshot included.
    public synchronized List<String> entries() {
        return List.copyOf(entries);
    }

    /// The indexes of the entries that were read one by one.
    synchronized List<Long> indexes() {
        return List.copyOf(indexes);
    }

    /// The terms in which this node was the leader.
    synchronized List<Long> terms() {
        return List.copyOf(terms);
    }

    /// `installed 3`, `leading after 3`, `onLeadershipLost`, with numbers of entries.
    synchronized List<String> events() {
        return List.copyOf(events);
    }

    synchronized boolean isLeading() {
        return !events.isEmpty() && events.getLast().startsWith("leading");
    }

    /// The number of entries at the last `onCaughtUp`.
    public synchronized int caughtUpAt() {
        return caughtUpAt;
    }

    /// The reasons why the log stopped: none or one.
    public synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public synchronized void loadSnapshot(long index, byte[] snapshot) throws IOException {
        entries.clear();
        try (var in = new DataInputStream(new ByteArrayInputStream(snapshot))) {
            for (int left = in.readInt(); left > 0; left--) {
                entries.add(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
            }
        }
        recordEvent("installed " + entries.size());
    }

    @Override
    public synchronized void apply(long index, byte[] entry) {
        var text = new String(entry, StandardCharsets.UTF_8);
        if (text.equals("poison")) throw new IllegalArgumentException("this entry is poison");
        entries.add(text);
        indexes.add(index);
        wake();
    }

    /// Blocks the next call of `onCaughtUp` until [#release].
    public synchronized void hold() {
        isHeld = true;
    }

    public synchronized void release() {
        isHeld = false;
        notifyAll();
    }

    /// Whether a call is blocked.
    public synchronized boolean isBlocked() {
        return isBlocked;
    }

    @Override
    public synchronized void onCaughtUp() {
        while (isHeld) {
            isBlocked = true;
            wake();
            try {
                wait();
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted while it was held", e);
            }
        }
        isBlocked = false;
        caughtUpAt = entries.size();
        wake();
    }

    @Override
    public synchronized byte[] takeSnapshot() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeInt(entries.size());
            for (var entry : entries) {
                var text = entry.getBytes(StandardCharsets.UTF_8);
                out.writeInt(text.length);
                out.write(text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public synchronized void onBecameLeader(long term) {
        terms.add(term);
        recordEvent("leading after " + entries.size());
    }

    @Override
    public synchronized void onLeadershipLost() {
        recordEvent("following");
    }

    @Override
    public void onLeaderChanged(int node) {}

    @Override
    public synchronized void onFailed(String why, boolean isDiskFull) {
        failures.add(why);
        wake();
    }

    @Override
    public synchronized void onRemovedFromVoters() {
        recordEvent("dismissed");
    }

    private void recordEvent(String event) {
        events.add(event);
        wake();
    }

    private void wake() {
        loop.execute(() -> {});
    }
}
