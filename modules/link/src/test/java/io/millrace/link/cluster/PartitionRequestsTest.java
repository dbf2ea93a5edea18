package io.millrace.link.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.link.connection.Call;
import io.millrace.model.Result;
import io.millrace.model.Task;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PartitionRequestsTest {

    private static final long LOG_END = 7;

    /// A leader whose records are all in a slow object store.
    ///
    /// @param awaited the offsets at which fetches have waited
    private record ColdSource(List<Long> awaited) implements Brokers {

        @Override
        public <R extends ApiMessage> Task<R> send(int node, Call<R> call) {
            var fetch = (FetchRequestData) call.request().apply(call.maxVersion());
            long offset = fetch.topics().getFirst().partitions().getFirst().fetchOffset();
            var partition = new FetchResponseData.PartitionData().setHighWatermark(LOG_END);
            if (offset > LOG_END) partition.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            else if (fetch.maxWaitMs() > 0) awaited.add(offset);
            var topic = new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition));
            return Task.of(call.responseType().cast(new FetchResponseData().setResponses(List.of(topic))));
        }

        @Override
        public List<Integer> nodes() {
            return List.of(1);
        }

        @Override
        public Task<Integer> coordinatorOf(String group) {
            return Task.of(1);
        }
    }

    @Test
    void aReadDoesNotWaitForARecordThatTheSourceHasLost() {
        var source = new ColdSource(new ArrayList<>());
        var address = new PartitionAddress("orders", Uuid.ZERO_UUID, 0, 1, 0);
        for (long end = LOG_END; end <= LOG_END + 2; end++)
            assertInstanceOf(
                    Result.Success.class,
                    PartitionRequests.readBefore(source, address, end).result().value());
        assertEquals(List.of(LOG_END - 1), source.awaited());
    }
}
