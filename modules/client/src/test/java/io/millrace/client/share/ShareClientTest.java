package io.millrace.client.share;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.read.WaitPermits;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.wire.LeaseField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ShareClientTest {

    private static final Duration LONG = Duration.ofMinutes(5);

    private final LeadersInMemory leaders = new LeadersInMemory();
    private final WaitPermits waitPermits = new WaitPermits(10);
    private final ShareClient client =
            new ShareClient(waitPermits, Duration.ofMillis(100), LONG, MemoryAccount.UNLIMITED);
    private final CompletableFuture<Void> departure = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void close() {
        client.close();
        threads.close();
    }

    private LeasedMessages open(int max, Duration wait) throws IOException, InterruptedException {
        var options = new ReceiveOptions("workers", Set.of("jobs"), max, wait, LeaseField.OF_GROUP);
        return client.receive(leaders, options, () -> departure);
    }

    private List<Receipt> receive(int max, Duration wait) throws IOException, InterruptedException {
        try (var messages = open(max, wait)) {
            var receipts = new ArrayList<Receipt>();
            while (messages.hasNext()) messages.nextPage().forEach(message -> receipts.add(message.receipt()));
            messages.onDelivered();
            return receipts;
        }
    }

    /// Returns when the request waits.
    private Future<List<Receipt>> startWaiting() throws InterruptedException {
        int waiting = waitPermits.waiting();
        var result = threads.submit(() -> receive(1, LONG));
        await(() -> waitPermits.waiting() > waiting);
        return result;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) Thread.sleep(1);
    }

    private Map<Receipt, Failure> accept(List<Receipt> receipts) throws IOException, InterruptedException {
        return client.acknowledge(leaders, "workers", receipts, new Acknowledgement.Accept());
    }

    @Test
    void allLeadersTogetherLockNoMoreThanTheWorkerWants() throws Exception {
        for (int partition = 0; partition < 3; partition++) leaders.append(partition, 2);
        assertEquals(5, receive(5, Duration.ZERO).size());
        assertEquals(1, leaders.available(0) + leaders.available(1) + leaders.available(2));
    }

    @Test
    void aLeaderThatDoesNotAnswerKeepsNobodyFromTheOthers() throws Exception {
        leaders.silentNode = 2;
        leaders.append(0, 3);
        for (int i = 0; i < 3; i++) assertEquals(1, receive(1, Duration.ZERO).size());
        assertEquals(List.of(), receive(1, Duration.ZERO));
    }

    @Test
    void partitionsWithABacklogTakeTurns() throws Exception {
        for (int partition = 0; partition < 3; partition++) leaders.append(partition, 10);
        for (int i = 0; i < 6; i++) assertEquals(1, receive(1, Duration.ZERO).size());
        for (int partition = 0; partition < 3; partition++) assertEquals(8, leaders.available(partition));
    }

    @Test
    void theFirstReceiveDoesNotWaitForTheHeartbeatInterval() throws Exception {
        leaders.emptyAssignments.set(3);
        leaders.append(2, 1);
        assertEquals(1, receive(1, Duration.ZERO).size());
    }

    @Test
    void aNewMessageAtAnyLeaderCallsOnlyTheWorkerThatHasWaitedLongest() throws Exception {
        var first = startWaiting();
        await(() -> leaders.probes.get() > 0);
        var others = List.of(startWaiting(), startWaiting(), startWaiting());
        int fetches = leaders.fetches.get();
        leaders.append(2, 1);
        assertEquals(2, first.get().getFirst().partition().index());
        assertTrue(leaders.fetches.get() - fetches <= 4, "the others have fetched too");
        leaders.append(0, 3);
        for (var other : others) assertEquals(1, other.get().size());
    }

    @Test
    void aWaitingWorkerFollowsANewLeader() throws Exception {
        var waiting = startWaiting();
        leaders.change(new PartitionChanged(LeadersInMemory.JOBS, 2, PartitionState.ofReplicas(List.of(3))));
        int probes = leaders.probes.get();
        await(() -> leaders.probes.get() > probes + 2); // the probe of the old leader has ended
        leaders.append(2, 1);
        assertEquals(1, waiting.get().size());
    }

    @Test
    void aWorkerThatHasGoneStopsWaiting() throws Exception {
        var waiting = startWaiting();
        departure.complete(null);
        assertEquals(List.of(), waiting.get());
        assertEquals(0, waitPermits.waiting());
    }

    @Test
    void tooManyWaitingWorkersAreRefused() {
        for (int i = 0; i < 10; i++) assertTrue(waitPermits.tryAcquire());
        assertEquals(
                new Failure.TooManyWaiting(),
                assertThrows(ClientException.class, () -> receive(1, LONG)).failure());
    }

    @Test
    void largeMessagesComeInPagesAndAreReleasedIfTheWorkerDoesNotGetThem() throws Exception {
        leaders.append(0, 10);
        try (var messages = open(10, Duration.ZERO)) {
            assertEquals(3, messages.nextPage().size());
            assertEquals(0, leaders.available(0));
        }
        assertEquals(10, leaders.available(0));
    }

    @Test
    void gapsAreFinishedAndDoNotEndAReceive() throws Exception {
        leaders.append(0, 3);
        leaders.removeRecord(0);
        leaders.removeRecord(1);
        assertEquals(2, receive(1, Duration.ZERO).getFirst().offset());
        assertEquals(2, leaders.finished(0));
    }

    @Test
    void aLostLockFailsOnlyItsOwnReceipt() throws Exception {
        leaders.append(0, 9);
        leaders.append(2, 2);
        var receipts = receive(11, Duration.ZERO);
        leaders.expireLock(receipts.get(4));
        assertEquals(Map.of(receipts.get(4), new Failure.LockLost()), accept(receipts.reversed()));
        assertEquals(10, leaders.finished(0) + leaders.finished(2));
    }

    @Test
    void anAcknowledgementIsRepeatedWhileTheLeaderChanges() throws Exception {
        leaders.append(0, 1);
        leaders.acknowledgeErrors.add(Errors.NOT_LEADER_OR_FOLLOWER);
        assertEquals(Map.of(), accept(receive(1, Duration.ZERO)));
        assertEquals(1, leaders.finished(0));
    }

    /// A node cannot make a request pause that another node passes on.
    @Test
    void aWorkerAboveItsQuotaPauses() throws Exception {
        leaders.append(2, 2);
        try (var patient = new ShareClient(waitPermits, LONG, LONG, MemoryAccount.UNLIMITED)) {
            var options = new ReceiveOptions("workers", Set.of("jobs"), 1, LONG, LeaseField.OF_GROUP);
            for (int throttleMs : new int[] {50, 3_600_000}) {
                leaders.throttleMs = throttleMs;
                try (var messages = patient.receive(leaders, options, () -> departure)) {
                    assertTrue(messages.hasNext());
                }
            }
            departure.complete(null);
            try (var messages = patient.receive(leaders, options, () -> departure)) {
                assertFalse(messages.hasNext());
            }
            assertEquals(2, leaders.available(2));
        }
    }

    @Test
    void workersShareAMemberThatLeavesAfterTheirLastRequest() throws Exception {
        var waiting = List.of(startWaiting(), startWaiting());
        assertEquals(1, leaders.members.size());
        departure.complete(null);
        for (var each : waiting) assertEquals(List.of(), each.get());
        await(leaders.members::isEmpty);
    }

    @Test
    void closingMakesTheMemberLeaveAndEndsItsRequests() throws Exception {
        var waiting = startWaiting();
        client.close();
        await(leaders.members::isEmpty);
        var cause = assertThrows(ExecutionException.class, waiting::get).getCause();
        assertEquals(
                new Failure.Stopping(),
                assertInstanceOf(ClientException.class, cause).failure());
    }

    @Test
    void nothingIsSentBeforeTheClusterIsUpgraded() {
        leaders.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.RECOVERY.number()));
        var refusal = assertThrows(ClientException.class, () -> receive(1, Duration.ZERO));
        assertInstanceOf(Failure.NotUpgraded.class, refusal.failure());
        assertEquals(
                refusal.failure(),
                assertThrows(ClientException.class, () -> accept(List.of())).failure());
        assertEquals(Set.of(), leaders.members);
    }
}
