package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.model.metrics.Metrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ToleranceMetricsTest {

    @Test
    void oneOfTwoRacksIsCritical() {
        assertEquals(Map.of("node", 3L, "rack", 2L), read("millrace_failure_domains", true));
        assertEquals(Map.of("node", 0L, "rack", 1L), read("millrace_failure_domains_critical", true));
    }

    @Test
    void aNodeWithoutContactToTheQuorumDoesNotKnow() {
        assertEquals(Map.of("node", -1L, "rack", -1L), read("millrace_failure_domains_critical", false));
    }

    private static Map<String, Long> read(String metric, boolean hasContact) {
        var records = new ArrayList<MetadataRecord>();
        for (int id = 1; id <= 3; id++)
            records.add(new MetadataRecord.NodeRegistered(
                    new Node(id, new Uuid(1, id), new Uuid(2, id), "rack-" + id % 2, List.of(), NodeState.ACTIVE)));
        records.add(new MetadataRecord.VotersChanged(List.of(1, 2, 3)));
        var byKind = new HashMap<String, Long>();
        new ToleranceMetrics(() -> ClusterImage.EMPTY.after(records, 1), () -> hasContact).register(new Metrics() {
            @Override
            public void gauge(String name, String help, LongSupplier read, String... labels) {
                if (name.equals(metric)) byKind.put(labels[1], read.getAsLong());
            }

            @Override
            public Counter counter(String name, String help, String... labels) {
                return _ -> {};
            }

            @Override
            public Timing timing(String name, String help, String... labels) {
                return _ -> {};
            }

            @Override
            public void remove(String name, String... labels) {}
        });
        return byKind;
    }
}
