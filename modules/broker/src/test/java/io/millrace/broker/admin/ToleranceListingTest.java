package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.AccessRules;
import io.millrace.model.tolerance.Risk;
import io.millrace.quorum.QuorumView;
import io.millrace.quorum.QuorumView.Member;
import io.millrace.request.AccessDecisions;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RequestContext;
import io.millrace.request.TestRequests;
import io.millrace.request.ToleranceCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ToleranceListingTest {

    private static final QuorumView ALONE = view(new Member(7, 1, 0));

    private final List<Runnable> tasks = new ArrayList<>();
    private final ToleranceListing listing = new ToleranceListing(new FileTaskRunner(tasks::add));

    @Test
    void hiddenTopicsCountButAreNotNamed() {
        assertEquals(
                List.of("orders", "__consumer_offsets"),
                lastRisk(TestRequests.of(2)).topics());

        var stranger = TestRequests.of(2);
        stranger.limitAccess(
                new AccessDecisions(AccessPolicy.enforcing(new AccessRules(Set.of(), false)), stranger::image));
        assertEquals(List.of(), lastRisk(stranger).topics());
        assertEquals(18, lastRisk(stranger).partitions());
    }

    @Test
    void nothingIsKnownWithoutAControllerThatReachesAMajority() {
        var isolated = view(new Member(7, 1, 0), new Member(8, 1, 9_000), new Member(9, 1, 9_000));
        for (var view : List.of(QuorumView.NONE, isolated))
            assertEquals(
                    Optional.empty(), listing.report(TestRequests.of(2), view).value());
    }

    @Test
    void manyPartitionsAreNotReadOnTheEventLoop() {
        var report = listing.report(TestRequests.of(2, TestRequests.shard(large())), ALONE);
        assertFalse(report.isDone());
        tasks.forEach(Runnable::run);
        assertEquals(List.of(7), report.value().orElseThrow().criticalNodes());
    }

    @Test
    void partitionsAreReadAgainOnlyAfterAChange() {
        var cache = new ToleranceCache();
        var image = TestRequests.cluster();
        var first = cache.get(image, List.of(7), List.of());
        assertSame(first, cache.get(image, List.of(7), List.of()));
        assertEquals(
                ToleranceListing.MAX_PARTITIONS_ON_LOOP + 16,
                cache.get(large(), List.of(7), List.of()).risks().getLast().partitions());
    }

    private Risk lastRisk(RequestContext context) {
        return listing.report(context, ALONE).value().orElseThrow().risks().getLast();
    }

    private static ClusterImage large() {
        var records = new ArrayList<MetadataRecord>();
        var state = PartitionState.ofReplicas(List.of(7));
        for (int i = 2; i < ToleranceListing.MAX_PARTITIONS_ON_LOOP; i++)
            records.add(new MetadataRecord.PartitionCreated(TestRequests.ORDERS, i, state));
        return TestRequests.cluster().after(records, 2);
    }

    private static QuorumView view(Member... voters) {
        return new QuorumView(7, 1, 1, List.of(voters), List.of());
    }
}
