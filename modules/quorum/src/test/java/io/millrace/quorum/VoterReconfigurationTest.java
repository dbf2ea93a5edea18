package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.controller.Controller;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.quorum.peer.PeerChannelsTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VoterReconfigurationTest {
    private final TimedLoop loop = new TimedLoop();
    private final SimulatedMetadataLog.Agreement agreement = new SimulatedMetadataLog.Agreement(loop);
    private final SimulatedMetadataLog log = new SimulatedMetadataLog(agreement, 1);

    /// Node 2 is a voter, but not registered, so it is removed.
    @Test
    void aChangeThatWaitsForAnEntryEndsInAnIdleCluster() throws IOException {
        var reader = new RecordingReader(loop);
        log.start(reader);
        new SimulatedMetadataLog(agreement, 2).start(new RecordingReader(loop));
        var controller = new LocalController(
                log, new Controller(new PermissiveConfigSchema()), loop, loop, new ImageWorker(loop, loop), _ -> {});
        controller.startTerm(1, false);
        try (var loops = EventLoopGroup.start(1, new RealClock(), NetLimits.defaults(), Metrics.NONE);
                var channels =
                        new PeerChannels(PeerChannelsTest.factory(loops), new PeerAddresses(1, "", _ -> {}), loop)) {
            var reconfiguration =
                    new VoterReconfiguration(1, loop, log, controller, new MetadataCache(loop), channels, Set::of);

            reconfiguration.checkVoters();
            assertFalse(reconfiguration.mayRetireVoter(3), "a change is in progress");
            loop.runFor(Duration.ofSeconds(10));

            assertTrue(reconfiguration.mayRetireVoter(3), "the change has ended");
            assertEquals(1, reader.entries().size());
        }
    }
}
