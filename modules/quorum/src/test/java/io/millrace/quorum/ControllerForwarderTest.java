package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.HostPort;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.Requester;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Node 2 looks for a controller, and knows no address at which there might be one.
class ControllerForwarderTest {

    private final TimedLoop loop = new TimedLoop();

    @Test
    void theOnlyVoterIsNamedWhenItDoesNotRun() {
        assertEquals(
                "There is no controller until node 1 runs: it is the only voter. Start it, or try again. If it is lost permanently: millrace cluster recover --dry-run",
                refusal(List.of(1)));
    }

    @Test
    void severalVotersAreNamedWhenTooFewRun() {
        assertEquals(
                "There is no controller until more than half of the voters run: nodes 1, 2, 3. Start them, or try again. If most are lost permanently: millrace cluster recover --dry-run",
                refusal(List.of(1, 2, 3)));
    }

    @Test
    void nothingIsSaidAboutUnknownVotersOrThisNode() {
        assertEquals("There is no controller for now; try again.", refusal(List.of()));
        assertEquals("There is no controller for now; try again.", refusal(List.of(2)));
    }

    @Test
    void noRecoveryIsSuggestedWhileMostVotersRespond() {
        var locator = new ControllerLocator(2, List::of, () -> false);
        assertEquals(ControllerLocator.NO_CONTROLLER, locator.explainAbsence(List.of(1, 2, 3), Set.of(3)));
    }

    @Test
    void aCommandWhoseClientHasGivenUpIsNotDecidedWhenThereIsAControllerAgain() {
        var hasController = new AtomicBoolean();
        var hasGivenUp = new AtomicBoolean();
        var decided = new ArrayList<ControllerCommand>();
        var forwarder = forwarder(List.of(1, 2, 3), (command, _) -> hasController.get() && decided.add(command));
        var responses = new ArrayList<ControllerResponse>();
        var awaited = QuorumTest.create("awaited");
        forwarder.send(QuorumTest.create("abandoned"), hasGivenUp::get, responses::add);
        forwarder.send(awaited, () -> false, responses::add);
        loop.runFor(Duration.ofSeconds(3));
        hasGivenUp.set(true);
        hasController.set(true);
        loop.runFor(Duration.ofSeconds(1));
        assertEquals(List.of(awaited), decided);
        assertEquals(List.of(ControllerForwarder.ABANDONED), responses);
    }

    private ControllerForwarder forwarder(List<Integer> voters, ControllerForwarder.LocalDecider decider) {
        var cache = new MetadataCache(loop);
        cache.publish(ClusterImage.EMPTY.after(List.of(new VotersChanged(voters)), 1));
        var self = new PeerIdentity(2, "one", new HostPort("127.0.0.1", 1));
        var channels = new RpcChannelFactory(
                (_, _, _, _, _) -> {
                    throw new AssertionError("no address is known");
                },
                KeyRing.of(ClusterKey.random(new SecureRandom())),
                () -> self);
        return new ControllerForwarder(
                loop,
                loop,
                cache,
                new ControllerLocator(2, List::of, () -> false),
                new PeerChannels(channels, new PeerAddresses(2, "", _ -> {}), loop),
                decider);
    }

    /// The message of the refusal after all retries.
    private String refusal(List<Integer> voters) {
        var forwarder = forwarder(voters, (_, _) -> false);
        var responses = new ArrayList<ControllerResponse>();
        forwarder.send(QuorumTest.create("orders"), Requester.NODE, responses::add);
        loop.runFor(ControllerForwarder.RETRY_TIMEOUT.multipliedBy(2));
        assertEquals(1, responses.size());
        if (!(responses.getFirst() instanceof Refused(var code, var message)))
            throw new AssertionError("not refused: " + responses);
        assertEquals(Errors.NOT_CONTROLLER, code);
        return message;
    }
}
