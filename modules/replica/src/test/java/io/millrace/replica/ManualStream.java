package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushedPartition;
import io.millrace.rpc.replication.ReplicationStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A replication stream whose leader is the test.
final class ManualStream implements ReplicationStream {

    private final ReplicationStream.Listener listener;
    private final List<FollowerReport.Change> changes = new ArrayList<>();
    private int pendingHeartbeats;
    private boolean isClosed;

    ManualStream(ReplicationStream.Listener listener) {
        this.listener = listener;
    }

    void answerHeartbeat() {
        assertEquals(1, pendingHeartbeats);
        pendingHeartbeats = 0;
        listener.onHeartbeat();
    }

    void push(PushedPartition<ByteBuffer> entry) {
        if (!isClosed) listener.onPushed(List.of(entry));
    }

    void lose() {
        close();
        listener.onLost("the connection broke");
    }

    /// What was reported since the last call.
    List<FollowerReport.Change> takeChanges() {
        var taken = List.copyOf(changes);
        changes.clear();
        return taken;
    }

    @Override
    public void sendHeartbeat() {
        assertFalse(isClosed);
        pendingHeartbeats++;
    }

    @Override
    public void report(List<FollowerReport.Change> reported) {
        assertFalse(isClosed);
        changes.addAll(reported);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
