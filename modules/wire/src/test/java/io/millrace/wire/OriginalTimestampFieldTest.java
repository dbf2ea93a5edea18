package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;

class OriginalTimestampFieldTest {

    /// What a client receives.
    static PartitionProduceResponse sent(PartitionProduceResponse partition, short version) {
        var topic = new TopicProduceResponse().setPartitionResponses(List.of(partition));
        var response = new ProduceResponseData()
                .setResponses(new TopicProduceResponseCollection(List.of(topic).iterator()));
        var bytes = MessageUtil.toByteBufferAccessor(response, version).buffer();
        return new ProduceResponseData(new ByteBufferAccessor(bytes), version)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }

    @Test
    void theTimestampIsInEveryVersionWithTaggedFields() {
        for (short version = 3; version <= ProduceResponseData.HIGHEST_SUPPORTED_VERSION; version++) {
            var partition = new PartitionProduceResponse();
            assertEquals(OptionalLong.empty(), OriginalTimestampField.read(sent(partition, version)));
            OriginalTimestampField.write(1_797_889_410_120L, partition, version);
            assertEquals(
                    version < 9 ? OptionalLong.empty() : OptionalLong.of(1_797_889_410_120L),
                    OriginalTimestampField.read(sent(partition, version)));
        }
    }
}
