package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.layout.UnreadableRecordException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterLevelTest {

    @Test
    void aLevelIncludesTheLowerOnes() {
        assertTrue(ClusterLevel.REASSIGNMENT.includes(ClusterLevel.INITIAL));
        assertTrue(ClusterLevel.REASSIGNMENT.includes(ClusterLevel.REASSIGNMENT));
        assertFalse(ClusterLevel.INITIAL.includes(ClusterLevel.REASSIGNMENT));
    }

    @Test
    void theNumbersAreThoseInDataDirectories() {
        assertEquals(1, ClusterLevel.INITIAL.number());
        assertEquals(2, ClusterLevel.REASSIGNMENT.number());
        assertEquals(3, ClusterLevel.USERS.number());
        assertEquals(4, ClusterLevel.MULTI_TENANCY.number());
        assertEquals(5, ClusterLevel.LOG_DIRECTORIES.number());
        assertEquals(6, ClusterLevel.SHARE_GROUPS.number());
        assertEquals(7, ClusterLevel.VIEWS.number());
        assertEquals(8, ClusterLevel.DELAYED_RECORDS.number());
        assertEquals(9, ClusterLevel.CONFIRMED_PARTITIONS.number());
        assertEquals(10, ClusterLevel.SHARED_VIEWS.number());
        assertEquals(11, ClusterLevel.RECOVERY.number());
        assertEquals(12, ClusterLevel.QUEUES.number());
        assertEquals(13, ClusterLevel.OBJECT_STORAGE.number());
        assertEquals(14, ClusterLevel.LINKS.number());
        assertEquals(15, ClusterLevel.PUSHED_REPLICATION.number());
        assertEquals(16, ClusterLevel.STREAMS_GROUPS.number());
        assertEquals(17, ClusterLevel.VERIFIED_REPLICAS.number());
        assertEquals(18, ClusterLevel.CONSISTENT_BACKUPS.number());
        assertEquals(19, ClusterLevel.COMPLETE_CUTOVERS.number());
        assertEquals(20, ClusterLevel.LARGE_CLUSTERS.number());
        assertEquals(21, ClusterLevel.DEMOTION.number());
        assertEquals(22, ClusterLevel.RECORDED_HISTORY.number());
        assertEquals(23, ClusterLevel.UNDO.number());
        assertEquals(24, ClusterLevel.SPLITS.number());
        assertEquals(25, ClusterLevel.PAUSED_FETCHES.number());
        assertEquals(26, ClusterLevel.CHECKED_STORE_CLOCK.number());
        for (var level : ClusterLevel.values()) assertEquals(level, ClusterLevel.of(level.number()));
    }

    @Test
    void aClusterWithoutTheFeatureIsAtTheInitialLevel() {
        var image = ClusterImage.EMPTY.after(List.of(new ClusterCreated("c-1")), 1);
        assertEquals(ClusterLevel.INITIAL, image.level());
        var raised = image.after(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, (short) 2)), 2);
        assertEquals(ClusterLevel.REASSIGNMENT, raised.level());
    }

    @Test
    void aLevelOfANewerReleaseIsRefused() {
        int newer = ClusterLevel.NEWEST.number() + 1;
        assertThrows(UnreadableRecordException.class, () -> ClusterLevel.of(newer));
    }
}
