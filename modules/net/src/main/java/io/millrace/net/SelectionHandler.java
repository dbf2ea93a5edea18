package io.millrace.net;

/// Handles the readiness events of one selection key, whose attachment it is. Belongs to one loop.
abstract sealed class SelectionHandler permits Acceptor, Connector, SocketConnection {

    /// The operations that became ready since the last [#onReady].
    private int readyOps;

    private boolean queued;

    /// Performs the I/O that is possible without blocking, a bounded amount of it.
    abstract void onReady(int ops);

    /// Its flow in the [FairQueue]; the connections of a client share one.
    abstract FairQueue.Flow<SelectionHandler> flow();

    /// Adds `ops` to the ready operations. Returns whether the caller has to enqueue this handler.
    final boolean addReadyOps(int ops) {
        readyOps |= ops;
        boolean first = !queued;
        queued = true;
        return first;
    }

    /// Called when this handler was taken from the queue.
    final void handleReadyOps() {
        int ops = readyOps;
        readyOps = 0;
        queued = false;
        onReady(ops);
    }
}
