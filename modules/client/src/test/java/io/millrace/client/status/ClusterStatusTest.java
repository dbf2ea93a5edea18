package io.millrace.client.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.cluster.ClusterState;
import io.millrace.client.status.ClusterStatus.Health;
import io.millrace.client.storage.StorageStatus;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {

    @Test
    void aClusterIsHealthyOnlyIfEveryNodeHasReportedOnItsObjectStore() {
        assertEquals(Health.HEALTHY, healthWith(new StorageStatus(List.of(), List.of())));
        assertEquals(Health.UNKNOWN, healthWith(new StorageStatus(List.of(), List.of(2))));
        assertEquals(Health.UNKNOWN, healthWith(null));
    }

    private static Health healthWith(@Nullable StorageStatus storage) {
        var quorum = new ClusterState.Quorum(Optional.of(1), List.of(1));
        var state = new ClusterState(List.of(), List.of(), Optional.of(quorum));
        return new ClusterStatus(state, List.of(), null, null, null, null, storage, null, List.of()).health();
    }
}
