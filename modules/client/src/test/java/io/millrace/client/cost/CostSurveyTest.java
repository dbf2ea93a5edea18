package io.millrace.client.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.Call;
import io.millrace.client.LimitedSender;
import io.millrace.client.TestSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.cluster.RaiseLevel;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.group.DeleteGroup;
import io.millrace.client.group.SetOffsets;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.DeleteTopics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class CostSurveyTest {

    private final AtomicInteger requests = new AtomicInteger();

    private final TestSession silentCluster = new TestSession(1, "User:alice") {
        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) throws UnansweredException {
            requests.incrementAndGet();
            throw new UnansweredException("no connection");
        }
    };

    @Test
    void whatCannotBeCountedIsALossOfUnknownSize() throws Exception {
        for (var step : List.of(
                new DeleteTopics(Map.of("a", new Uuid(1, 1)), false),
                new DeleteGroup("g"),
                SetOffsets.ofShareGroup("g", "a", Map.of(0, 5L)),
                ChangeSettings.ofTopic("a", Map.of("retention.ms", "30")))) {
            var first = CostSurvey.of(silentCluster, Plan.of(step)).all().getFirst();
            assertTrue(first.isLoss() && first.text().contains("unknown"), first::line);
            assertNull(first.count());
        }
    }

    @Test
    void aHarmlessSettingIsNoLossEvenIfItsValueIsUnknown() throws Exception {
        var plan = Plan.of(ChangeSettings.ofTopic("a", Map.of("segment.bytes", "2097152")));
        assertEquals(
                List.of("setting: topic a: segment.bytes unknown -> 2.0 MiB"),
                CostSurvey.of(silentCluster, plan).lines());
    }

    @Test
    void aPlanWithoutEffectsTakesNoRequest() throws Exception {
        assertEquals(
                List.of(),
                CostSurvey.of(silentCluster, Plan.of(new RaiseLevel(2))).all());
        assertEquals(0, requests.get());
    }

    @Test
    void nothingIsSentAfterTheDeadlineOrTwiceToASilentNode() {
        var call = Call.of(new MetadataRequestData());
        assertThrows(UnansweredException.class, () -> new LimitedSender(silentCluster, Duration.ZERO).send(call));
        var sender = new LimitedSender(silentCluster, Duration.ofHours(1));
        for (int i = 0; i < 2; i++)
            assertThrows(UnansweredException.class, () -> sender.send(2, call, sender.timeout()));
        assertEquals(1, requests.get());
    }

    @Test
    void fewerReplicasAreShownButLoseNoRecord() throws Exception {
        var cluster = new TestSession(1, "User:alice") {
            @Override
            public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) throws UnansweredException {
                if (!(call.request() instanceof MetadataRequestData)) throw new UnansweredException("no connection");
                var response = new MetadataResponseData();
                response.topics()
                        .add(new MetadataResponseTopic()
                                .setName("a")
                                .setPartitions(
                                        List.of(new MetadataResponsePartition().setReplicaNodes(List.of(1, 2, 3)))));
                return call.responseType().cast(response);
            }
        };
        for (var factor : List.of("2", "3", "4", "-1")) {
            var costs =
                    CostSurvey.of(cluster, Plan.of(ChangeSettings.ofTopic("a", Map.of("replication.factor", factor))));
            assertEquals(factor.equals("2"), costs.has(Cost.Kind.REPLICAS), factor);
            assertFalse(costs.hasLoss());
        }
    }
}
