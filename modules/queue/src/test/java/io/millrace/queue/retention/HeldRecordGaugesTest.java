package io.millrace.queue.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.request.RecordedMetrics;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

class HeldRecordGaugesTest {

    @Test
    void aGroupThatKeepsMoreRecordsTakesThePlaceOfAnother() {
        var metrics = new RecordedMetrics();
        var gauges = new HeldRecordGauges(metrics);
        var held = new HashMap<HeldRecordGauges.Key, Long>();
        for (int i = 0; i < HeldRecordGauges.MAX_GAUGES; i++) held.put(new HeldRecordGauges.Key("old-" + i, "g"), 1L);
        gauges.update(held);
        held.put(new HeldRecordGauges.Key("orders", "billing"), 500L);
        gauges.update(held);
        assertEquals(500, metrics.value(HeldRecordGauges.NAME, "topic", "orders", "group", "billing"));
        assertEquals(HeldRecordGauges.MAX_GAUGES, metrics.gauges(HeldRecordGauges.NAME));
    }
}
