package io.millrace.client.produce;

import io.millrace.client.Call;
import io.millrace.client.TestSession;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.protocol.ApiMessage;

/// The leader of the only partition of `orders`. It gives the responses that a test has chosen.
public final class OrdersLeader extends TestSession {

    private static final Uuid ORDERS = new Uuid(1, 1);

    public final Deque<PartitionProduceResponse> responses = new ArrayDeque<>();
    public final List<ProduceRequestData> requests = new ArrayList<>();

    public OrdersLeader() {
        super(
                1,
                "User:ada",
                new TopicCreated(ORDERS, "orders"),
                new PartitionCreated(ORDERS, 0, PartitionState.ofReplicas(List.of(1))));
    }

    public static PartitionProduceResponse written(long offset) {
        return new PartitionProduceResponse().setBaseOffset(offset);
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
        if (!(call.request() instanceof ProduceRequestData produce))
            throw new IllegalArgumentException(call.api().toString());
        requests.add(produce);
        var topic = new TopicProduceResponse().setName("orders").setPartitionResponses(List.of(responses.remove()));
        return call.responseType()
                .cast(new ProduceResponseData()
                        .setResponses(new TopicProduceResponseCollection(
                                List.of(topic).iterator())));
    }
}
