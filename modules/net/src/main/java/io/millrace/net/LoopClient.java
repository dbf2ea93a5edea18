package io.millrace.net;

/// A client on one loop, or another node. Its connections share its turns, see [FairQueue].
final class LoopClient {

    final FairQueue.Flow<SelectionHandler> reading;
    final FairQueue.Flow<SocketConnection> sending;

    /// How many open connections belong to it.
    int connections;

    private LoopClient(boolean isNode) {
        reading = new FairQueue.Flow<>(isNode);
        sending = new FairQueue.Flow<>(isNode);
    }

    static LoopClient ofClient() {
        return new LoopClient(false);
    }

    /// For one connection between nodes.
    static LoopClient ofNode() {
        return new LoopClient(true);
    }
}
