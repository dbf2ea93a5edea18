package io.millrace.sim.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.PartitionCursor.FetchedRecords;
import io.millrace.wire.Request;
import io.millrace.wire.ResponseWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/// From which nodes a consumer accepts the high watermark. The only node returns END.
class PartitionCursorTest implements FrameHandler {

    private static final int PORT = 9092;
    private static final int END = 7;
    private static final int TIMEOUT_MS = 10_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulationContext simulation = new SimulationContext(random.split(), null);
    private final Host node = new Host(simulation, 1, random.split());
    private final TopicHistory history =
            new TopicHistory(simulation, new TopicSpec("orders", 1, 3, new TreeMap<>()), Uuid.randomUuid());

    /// The id of the topic that the node leads.
    private Uuid ledTopicId = history.id();

    @Test
    void theLeadersHighWatermarkIsAccepted() {
        assertEquals(END, read().highWatermark());
    }

    @Test
    void theHighWatermarkFromTheLeaderOfAnotherTopicOfThatNameIsIgnored() {
        ledTopicId = Uuid.randomUuid();
        assertEquals(-1, read().highWatermark());
    }

    private FetchedRecords read() {
        simulation.network().listen(node.startProcess(1), PORT, "PLAINTEXT", this);
        var client = new SimKafkaClient(new Host(simulation, 2, random.split()), List.of(node.address(PORT)));
        var fetched = new PartitionCursor(client, history, 0, 0, true).poll();
        while (!fetched.isDone()) {
            assertTrue(simulation.eventQueue().elapsedMs() < TIMEOUT_MS, "nothing was read");
            simulation.eventQueue().step();
        }
        return fetched.value().orElseThrow();
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var request = Request.read(frame.bytes());
        var parts = new ArrayList<OutboundFrame.Part>();
        ResponseWriter.write(request, response(request.api()), new ResponseWriter.Sink() {
            @Override
            public void writeBytes(ByteBuffer bytes) {
                parts.add(new OutboundFrame.Bytes(bytes));
            }

            @Override
            public void writeZeroCopy(Object position) {
                throw new IllegalArgumentException("no response here is sent from a file");
            }
        });
        frame.release();
        return Promise.completed(OutboundFrame.of(parts));
    }

    private ApiMessage response(ApiKeys api) {
        return switch (api) {
            case METADATA -> metadataResponse();
            case FETCH -> emptyFetchResponse();
            default -> throw new IllegalArgumentException("unexpected request: " + api);
        };
    }

    private MetadataResponseData metadataResponse() {
        var response = new MetadataResponseData();
        var address = node.address(PORT);
        response.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(1)
                        .setHost(address.getAddress().getHostAddress())
                        .setPort(PORT));
        var partition = new MetadataResponsePartition().setPartitionIndex(0).setLeaderId(1);
        response.topics()
                .add(new MetadataResponseTopic()
                        .setName(history.topic())
                        .setTopicId(ledTopicId)
                        .setPartitions(List.of(partition)));
        return response;
    }

    private FetchResponseData emptyFetchResponse() {
        var partition = new PartitionData().setPartitionIndex(0).setHighWatermark(END);
        var topic = new FetchableTopicResponse().setTopicId(history.id()).setPartitions(List.of(partition));
        return new FetchResponseData().setResponses(List.of(topic));
    }

    @Override
    public void onClosed(Connection connection) {}
}
