package io.millrace.net;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/// Connections of one loop that wait to be read, or to send responses. The client that has transferred least is
/// next, however many connections it has.
///
/// A transfer includes the work that the received requests cause, so it may count for more than its bytes.
///
/// So a client with many connections or large requests delays the request of another client by one transfer, and
/// not by one for each of its connections. Being idle gives no advantage: a client that comes back continues with
/// as many bytes as the one whose turn it is.
///
/// A connection between nodes carries the records of many clients, so it may transfer as much as all clients that
/// wait together. Otherwise replication would fall behind on a busy node, and replicas would leave the ISR.
///
/// @param <T> what waits
final class FairQueue<T> {

    /// Small requests take time too: each transfer counts as at least this much.
    private static final long MIN_TRANSFER_BYTES = 4 << 10;

    /// The transfers of one client, or of one connection between nodes.
    static final class Flow<T> {
        private final boolean isNode;
        private final ArrayDeque<T> waiting = new ArrayDeque<>(1);

        /// For a node, divided by the number of clients.
        private long transferredBytes;

        /// Decides between clients that have transferred the same; nodes are before them.
        private long number;

        /// Whether it is in the queue, or its turn has not ended.
        private boolean isActive;

        Flow(boolean isNode) {
            this.isNode = isNode;
        }

        boolean isIdle() {
            return !isActive;
        }
    }

    private final PriorityQueue<Flow<T>> flows =
            new PriorityQueue<>(Comparator.<Flow<T>>comparingLong(flow -> flow.transferredBytes)
                    .thenComparing(flow -> !flow.isNode)
                    .thenComparingLong(flow -> flow.number));

    /// What the client whose turn it is had transferred before.
    private long currentBytes;

    private long nextNumber;
    private int size;

    void add(Flow<T> flow, T item) {
        flow.waiting.add(item);
        size++;
        if (flow.isActive) return;
        flow.isActive = true;
        flow.transferredBytes = Math.max(flow.transferredBytes, currentBytes);
        insert(flow);
    }

    /// Removes what is next, and lets it transfer.
    ///
    /// @param transfer returns the number of bytes that it counts for
    void serveNext(ToLongFunction<T> transfer) {
        var flow = flows.remove();
        var item = flow.waiting.remove();
        size--;
        currentBytes = flow.transferredBytes;
        long bytes = 0;
        try {
            bytes = transfer.applyAsLong(item);
        } finally {
            // the flows that wait are the clients, and a few other nodes
            int share = flow.isNode ? Math.max(1, flows.size()) : 1;
            flow.transferredBytes += Math.max(bytes, MIN_TRANSFER_BYTES) / share;
            flow.isActive = !flow.waiting.isEmpty();
            if (flow.isActive) insert(flow);
        }
    }

    private void insert(Flow<T> flow) {
        flow.number = nextNumber++;
        flows.add(flow);
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }
}
