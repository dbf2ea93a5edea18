package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.junit.jupiter.api.Test;

class RefusedAfterAppendFieldTest {

    @Test
    void theMarkIsInEveryVersionWithTaggedFields() {
        for (short version = 3; version <= ProduceResponseData.HIGHEST_SUPPORTED_VERSION; version++) {
            var partition = new PartitionProduceResponse();
            OriginalTimestampField.write(7, partition, version);
            assertFalse(RefusedAfterAppendField.isIn(OriginalTimestampFieldTest.sent(partition, version)));
            RefusedAfterAppendField.write(partition, version);
            assertEquals(
                    version >= 9, RefusedAfterAppendField.isIn(OriginalTimestampFieldTest.sent(partition, version)));
        }
    }
}
