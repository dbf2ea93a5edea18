package io.millrace.replica.waiting;

import io.millrace.replica.read.ReadContext;

/// The listeners of fetches that wait for new records of a partition, by the offset up to which they may read.
public final class FetchWaiters {

    /// For consumers that read up to the high watermark.
    private final OneShotListeners committed;

    /// For `read_committed` consumers.
    private final OneShotListeners stable = new OneShotListeners();

    /// For followers, and for this node itself.
    private final OneShotListeners written = new OneShotListeners();
    private long lastStableOffset;

    /// @param committed notified when the high watermark moves
    public FetchWaiters(OneShotListeners committed) {
        this.committed = committed;
    }

    public void addListener(ReadContext reader, Runnable listener) {
        switch (reader) {
            case ReadContext.Consumer consumer -> (consumer.isReadCommitted() ? stable : committed).add(listener);
            case ReadContext.Follower _, ReadContext.Local _ -> written.add(listener);
        }
    }

    public void removeListener(Runnable listener) {
        committed.remove(listener);
        stable.remove(listener);
        written.remove(listener);
    }

    public int size() {
        return committed.size() + stable.size() + written.size();
    }

    /// Records were written, or the log start offset has changed.
    public void notifyFollowers() {
        written.notifyListeners();
    }

    /// Notifies `read_committed` consumers if the last stable offset has advanced to `offset`.
    public void notifyStable(long offset) {
        boolean hasMoved = offset > lastStableOffset;
        lastStableOffset = offset;
        if (hasMoved) stable.notifyListeners();
    }

    /// Notifies all readers: the partition's role or state has changed.
    public void notifyReaders() {
        written.notifyListeners();
        committed.notifyListeners();
        stable.notifyListeners();
    }
}
