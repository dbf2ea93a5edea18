package io.millrace.quorum.balance;

import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Asks nodes for their [LogReport]s. Runs on the quorum loop.
public record LogQuery(
        int self, Loop quorumLoop, PeerChannels peerChannels, ElectionContext.LogReporter ownLogs, ImageWorker worker) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// @param index the node reports when it has this metadata, so that it does not follow a former leader
    public Promise<LogReport> ask(int node, long index) {
        if (node == self) return askSelf(index);
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.ELECTIONS)
                .send(PeerApi.LOG_POSITIONS, ByteBuffer.allocate(Long.BYTES).putLong(0, index), TIMEOUT)
                .flatMap(result -> result instanceof RpcResult.Response(var _, var body)
                        ? worker.decode(body, LogReport::decode)
                        : Promise.completed(LogReport.NONE));
    }

    /// An event loop may be waiting for a disk that does not respond.
    private Promise<LogReport> askSelf(long index) {
        var promise = new Promise<LogReport>();
        var timeout = quorumLoop.schedule(TIMEOUT.toNanos(), () -> promise.complete(LogReport.NONE));
        ownLogs.report(index, quorumLoop).thenAccept(report -> {
            timeout.cancel();
            if (!promise.isDone()) promise.complete(report);
        });
        return promise;
    }
}
