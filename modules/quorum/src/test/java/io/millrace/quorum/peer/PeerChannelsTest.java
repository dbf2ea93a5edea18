package io.millrace.quorum.peer;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.config.HostPort;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.quorum.ManualLoop;
import io.millrace.quorum.RealClock;
import io.millrace.quorum.peer.PeerChannels.Purpose;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

public class PeerChannelsTest {

    @Test
    void channelsToNodesThatHaveLeftAreClosed() throws IOException {
        try (var loops = EventLoopGroup.start(1, new RealClock(), NetLimits.defaults(), Metrics.NONE)) {
            try (var channels = new PeerChannels(factory(loops), new PeerAddresses(1, "", _ -> {}), new ManualLoop())) {
                var toSecond = channels.channelTo(2, Purpose.RAFT);
                var toThird = channels.channelTo(3, Purpose.RAFT);
                channels.closeOthers(List.of(3));
                assertSame(toThird, channels.channelTo(3, Purpose.RAFT));
                assertNotSame(toSecond, channels.channelTo(2, Purpose.RAFT), "the old channel is closed");
            }
        }
    }

    /// Closing a channel fails its requests, and their senders turn to other nodes at once.
    @Test
    void aChannelMayBeOpenedWhileOthersAreClosed() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var loops = EventLoopGroup.start(1, new RealClock(), NetLimits.defaults(), Metrics.NONE)) {
            var known = new PeerAddresses(1, "2 127.0.0.1:" + server.getLocalPort() + "\n", _ -> {});
            var channels = new PeerChannels(factory(loops), known, loops.get(0));
            var done = CompletableFuture.runAsync(
                    () -> {
                        channels.channelTo(2, Purpose.METADATA)
                                .send(PeerApi.FETCH_METADATA, ByteBuffer.allocate(0), Duration.ofMinutes(1))
                                .thenAccept(_ -> channels.channelTo(3, Purpose.METADATA));
                        channels.closeOthers(List.of(3));
                        channels.close();
                    },
                    loops.get(0));
            done.get(20, TimeUnit.SECONDS);
        }
    }

    public static RpcChannelFactory factory(EventLoopGroup loops) {
        var self = new PeerIdentity(1, "one", new HostPort("127.0.0.1", 1));
        return new RpcChannelFactory(loops, KeyRing.of(ClusterKey.random(new SecureRandom())), () -> self);
    }
}
