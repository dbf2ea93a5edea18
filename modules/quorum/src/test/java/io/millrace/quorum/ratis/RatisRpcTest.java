package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.quorum.log.RaftTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RatisRpcTest {

    private static final byte SNAPSHOT = 3;

    private final AtomicInteger installations = new AtomicInteger();
    private final Semaphore disk = new Semaphore(0);

    @Test
    @Timeout(60)
    void aRepeatedSnapshotWaitsForTheOriginal() throws InterruptedException {
        var server = slowServer(RaftServer.class);
        var original = Thread.ofPlatform().start(() -> sendSnapshot(server));
        while (!disk.hasQueuedThreads() && original.isAlive()) original.join(1);
        var repeated = Thread.ofPlatform().start(() -> sendSnapshot(server));
        while (repeated.getState() == Thread.State.RUNNABLE) repeated.join(1);
        int concurrent = installations.get();
        disk.release(2);
        original.join();
        repeated.join();

        assertEquals(1, concurrent);
        assertEquals(2, installations.get());
    }

    /// With that response, a deposed leader would neither vote nor follow for five seconds.
    @Test
    void ratisDoesNotSeeThatAFollowerHasAnotherLeader() {
        var response = AppendEntriesReplyProto.newBuilder()
                .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER)
                .setTerm(7)
                .build();
        var transport = new RaftTransport() {
            @Override
            public ByteBuffer send(int to, ByteBuffer message) {
                return ByteBuffer.wrap(response.toByteArray());
            }

            @Override
            public List<Integer> peers() {
                return List.of(2);
            }
        };
        var parameters = RatisRpc.parameters(
                transport,
                new RatisContactTimes(),
                new ElectionBackoff(Duration.ofSeconds(1), _ -> {}),
                new RatisFirstElection(Duration.ZERO, List::of));
        var rpc = new RatisRpc().newFactory(parameters).newRaftServerRpc(slowServer(RaftServer.class));
        var request = AppendEntriesRequestProto.newBuilder();
        request.getServerRequestBuilder().setReplyId(RatisPeerNames.peerId(2).toByteString());
        var failure = assertThrows(IOException.class, () -> rpc.appendEntries(request.build()));
        assertEquals("another node leads in term 7", failure.getMessage());
    }

    private static void sendSnapshot(RaftServer server) {
        var request = InstallSnapshotRequestProto.newBuilder();
        request.getServerRequestBuilder()
                .getRaftGroupIdBuilder()
                .setId(RaftGroupId.randomId().toByteString());
        var message = ByteBuffer.allocate(100)
                .put(SNAPSHOT)
                .put(request.build().toByteArray())
                .flip();
        var backoff = new ElectionBackoff(Duration.ofSeconds(1), _ -> {});
        assertDoesNotThrow(
                () -> RatisRpc.handle(server, message, backoff, new RatisFirstElection(Duration.ZERO, List::of)));
    }

    /// An empty follower, or a part of it, that waits for `disk` to install a snapshot.
    private <T> T slowServer(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            var result = method.getReturnType();
            if (result == long.class) return 0L;
            if (result == boolean.class) return false;
            if (result.isInterface()) return slowServer(result);
            installations.incrementAndGet();
            disk.acquire();
            return InstallSnapshotReplyProto.getDefaultInstance();
        }));
    }
}
