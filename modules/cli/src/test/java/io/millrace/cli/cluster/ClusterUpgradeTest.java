package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.config.ClusterFeatures.ClusterLevels;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterUpgradeTest {

    @Test
    void aNodeWithAnOlderReleaseCannotFinishAnUpgrade() {
        assertTrue(ClusterUpgrade.isOlderRelease(Optional.empty()));
        assertTrue(ClusterUpgrade.isOlderRelease(Optional.of(new ClusterLevels(1, ClusterUpgrade.HIGHEST_LEVEL - 1))));
        assertFalse(ClusterUpgrade.isOlderRelease(Optional.of(new ClusterLevels(1, ClusterUpgrade.HIGHEST_LEVEL))));
    }

    @Test
    void aNodeWithANewerReleaseCan() {
        assertFalse(ClusterUpgrade.isOlderRelease(Optional.of(new ClusterLevels(1, ClusterUpgrade.HIGHEST_LEVEL + 1))));
    }
}
