package io.millrace.sim.workload;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.TopicSettings;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetentionModelTest {

    private static RetentionModel modelWithDeletionTo10(SortedMap<String, String> settings) {
        var model = new RetentionModel(new TopicSpec("orders", 1, 3, settings));
        model.onDeleteRequested(0, 10);
        return model;
    }

    @Test
    void recordsBeforeADeletionMayBeGone() {
        var model = modelWithDeletionTo10(new TreeMap<>());
        assertTrue(model.mayBeGone(0, 9, 0));
        assertFalse(model.mayBeGone(0, 10, 0));
    }

    @Test
    void aCompactedTopicRefusesDeletions() {
        var settings = new TreeMap<String, String>();
        settings.put(TopicSettings.CLEANUP_POLICY.name(), "compact");
        var model = modelWithDeletionTo10(settings);
        assertFalse(model.mayBeGone(0, 9, 0));
        assertFalse(model.mayStartAfter(0, 9, 0));
    }
}
