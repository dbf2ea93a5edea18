package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.FeatureUpdate;
import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ClusterCommand.UpgradeType;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.SupportedFeature;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FeatureRulesTest {

    private static final int NEWEST = ClusterLevel.NEWEST.number();
    private static final Map<Integer, Integer> ALL_NEW = Map.of(1, NEWEST, 2, NEWEST, 3, NEWEST);

    /// At the initial level, as after an upgrade of all nodes.
    private final TestController cluster = TestController.withNodes(1, 2, 3);

    @Test
    void theLevelRisesWhenAllNodesSupportIt() {
        assertEquals(new Done(), update(true, ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST)));
        assertEquals(ClusterLevel.INITIAL, cluster.image().level(), "only validated");
        assertEquals(new Done(), update(false, ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST)));
        assertEquals(ClusterLevel.NEWEST, cluster.image().level());
        assertEquals(new Done(), update(false, Map.of(), upgrade(ClusterLevel.FEATURE, NEWEST)), "it is there");
    }

    @Test
    void nodesThatPreventAnUpgradeAreNamed() {
        cluster.fence(3);
        var refused = refused(Map.of(1, NEWEST, 2, 1), upgrade(ClusterLevel.FEATURE, NEWEST));
        assertEquals(Errors.INVALID_UPDATE_VERSION, refused.code());
        assertEquals(
                "The cluster can only be upgraded when all nodes run the new release. "
                        + "Node 2 runs an older release: restart it with the new one. "
                        + "Node 3 is not running: start it with the new release, "
                        + "or remove it permanently with 'millrace node remove 3'.",
                refused.message());
        assertEquals(ClusterLevel.INITIAL, cluster.image().level());
    }

    /// A new controller knows the levels only after the first heartbeats.
    @Test
    void anUpgradeIsRetriedUntilAllNodesHaveSentHeartbeats() {
        var refused = refused(Map.of(1, NEWEST, 3, NEWEST), upgrade(ClusterLevel.FEATURE, NEWEST));
        assertEquals(Errors.NOT_CONTROLLER, refused.code());
    }

    @Test
    void theLevelOfTheClusterNeverFalls() {
        update(false, ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST));
        for (var type : UpgradeType.values()) {
            var refused = refused(ALL_NEW, new FeatureUpdate(ClusterLevel.FEATURE, 1, type));
            assertEquals(Errors.INVALID_UPDATE_VERSION, refused.code());
        }
        assertEquals(ClusterLevel.NEWEST, cluster.image().level());
    }

    @Test
    void featuresOfKafkaKeepTheirLevel() {
        update(false, ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST));
        var levels = cluster.image().properties().features();
        for (var feature : SupportedFeature.ALL) {
            if (feature.name().equals(ClusterLevel.FEATURE)) continue;
            assertEquals(new Done(), update(false, ALL_NEW, upgrade(feature.name(), feature.max())));
            refused(ALL_NEW, upgrade(feature.name(), feature.max() + 1));
            refused(ALL_NEW, new FeatureUpdate(feature.name(), feature.max() - 1, UpgradeType.UNSAFE_DOWNGRADE));
        }
        assertEquals(levels, cluster.image().properties().features());
    }

    @Test
    void shareGroupsBeginWithTheLevelOfTheCluster() {
        var shareVersion = SupportedFeature.find("share.version").orElseThrow();
        assertEquals(0, shareVersion.levelIn(cluster.image()));
        var refused = refused(ALL_NEW, upgrade("share.version", 2));
        assertTrue(refused.message().contains("`millrace cluster upgrade`"), refused.message());
        update(false, ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST));
        assertEquals(2, shareVersion.levelIn(cluster.image()));
    }

    @Test
    void oneInvalidUpdatePreventsAll() {
        var refused = refused(ALL_NEW, upgrade(ClusterLevel.FEATURE, NEWEST), upgrade("nope", 1));
        assertTrue(
                refused.message().endsWith("for feature nope. The controller does not support this feature."),
                refused.message());
        assertEquals(ClusterLevel.INITIAL, cluster.image().level());
    }

    private static FeatureUpdate upgrade(String feature, int level) {
        return new FeatureUpdate(feature, level, UpgradeType.UPGRADE);
    }

    private Refused refused(Map<Integer, Integer> maxLevels, FeatureUpdate... updates) {
        return assertInstanceOf(Refused.class, update(false, maxLevels, updates));
    }

    private ControllerResponse update(boolean validateOnly, Map<Integer, Integer> maxLevels, FeatureUpdate... updates) {
        return cluster.execute(new UpdateFeatures(List.of(updates), validateOnly, maxLevels));
    }
}
