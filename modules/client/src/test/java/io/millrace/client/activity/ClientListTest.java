package io.millrace.client.activity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.model.activity.ClientQuery;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class ClientListTest {

    /// Node 1 ignores the question, as older releases do, and node 2 does not respond.
    private static final class Nodes implements RequestSender {
        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) throws UnansweredException {
            if (node == 2) throw new UnansweredException("down");
            if (call.api() == ApiKeys.DESCRIBE_CLUSTER)
                return call.responseType().cast(new DescribeClusterResponseData());
            var metadata = new MetadataResponseData();
            for (int id : List.of(1, 2))
                metadata.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(id));
            return call.responseType().cast(metadata);
        }
    }

    @Test
    void olderAndSilentNodesAreNamed() throws Exception {
        var gaps = String.join(
                " ",
                ClientList.of(new NodeSurvey(new Nodes()), ClientQuery.of("", ""))
                        .gaps());
        assertTrue(gaps.contains("Node 1 runs an older release") && gaps.contains("Node 2 does not respond"), gaps);
    }
}
