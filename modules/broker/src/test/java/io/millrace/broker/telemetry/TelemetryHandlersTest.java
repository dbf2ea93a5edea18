package io.millrace.broker.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.broker.BrokerFixture;
import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.metrics.ClientSample;
import io.millrace.request.RequestContext;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client has the id `app`.
class TelemetryHandlersTest {

    private static final Uuid INSTANCE = new Uuid(7, 7);
    private static final RequestedMetrics ALL = new RequestedMetrics(List.of("*"), 1_000);

    @AutoClose
    private final BrokerFixture fixture;

    private final TelemetryHandlers handlers;
    private ConfigValues settings = ConfigValues.EMPTY;

    TelemetryHandlersTest(@TempDir Path directory) throws IOException {
        fixture = new BrokerFixture(directory, 1);
        handlers = new TelemetryHandlers(_ -> settings, fixture.clock, fixture.metrics, () -> INSTANCE);
    }

    private void define(String name, String metrics, int intervalMs, String match) {
        var resource = new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, name);
        fixture.applyRecords(
                new ConfigSet(resource, "metrics", metrics),
                new ConfigSet(resource, "interval.ms", "" + intervalMs),
                new ConfigSet(resource, "match", match));
    }

    private RequestContext context(ApiKeys api, ApiMessage request) {
        return fixture.requestContext(
                api, 0, new TestConnection(fixture.loops.getFirst()), TestFrame.of(api, 0, request));
    }

    private GetTelemetrySubscriptionsResponseData subscribe() {
        var request = new GetTelemetrySubscriptionsRequestData();
        return handlers.subscribe(context(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, request), request)
                .value();
    }

    private PushTelemetryRequestData firstPush() {
        define("all", "*", 1_000, "");
        return new PushTelemetryRequestData()
                .setClientInstanceId(INSTANCE)
                .setSubscriptionId(subscribe().subscriptionId())
                .setMetrics(ByteBuffer.wrap(message(1, 1)));
    }

    private Errors push(long afterMs, PushTelemetryRequestData request) {
        fixture.clock.advance(afterMs);
        return Errors.forCode(handlers.push(context(ApiKeys.PUSH_TELEMETRY, request), request)
                .value()
                .errorCode());
    }

    private static byte[] message(int points, int labels) {
        var data = MetricsData.newBuilder();
        var sum = data.addResourceMetricsBuilder()
                .addScopeMetricsBuilder()
                .addMetricsBuilder()
                .setName("sent")
                .getSumBuilder()
                .setIsMonotonic(true);
        for (int i = 0; i < points; i++) {
            var point = sum.addDataPointsBuilder().setAsInt(5);
            for (int label = 0; label < labels; label++)
                point.addAttributesBuilder()
                        .setKey("node.id" + label)
                        .getValueBuilder()
                        .setIntValue(i);
        }
        return data.build().toByteArray();
    }

    @Test
    void matchingSubscriptionsAreCombined() {
        assertEquals(List.of(), subscribe().requestedMetrics());
        define("a", "x.", 5_000, "client_id=a.*");
        define("b", "y.", 2_000, "");
        define("c", "*", 100, "client_id=app,client_software_name=other");
        var response = subscribe();
        assertEquals(List.of("x.", "y."), response.requestedMetrics());
        assertEquals(2_000, response.pushIntervalMs());
        assertEquals(Errors.THROTTLING_QUOTA_EXCEEDED.code(), subscribe().errorCode());
    }

    @Test
    void librdkafkaGetsAnIdOnlyWhenItsMetricsAreWanted() {
        var request = new GetTelemetrySubscriptionsRequestData();
        var context = context(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, request);
        context.connectionState().client().setSoftware("librdkafka", "2.14.0");
        assertEquals(
                Uuid.ZERO_UUID, handlers.subscribe(context, request).value().clientInstanceId());
        assertEquals(INSTANCE, subscribe().clientInstanceId(), "other clients");

        define("all", "*", 1_000, "");
        assertEquals(INSTANCE, handlers.subscribe(context, request).value().clientInstanceId());
    }

    @Test
    void onlyTheFirstAndTheLastPushMayBeEarly() {
        var request = firstPush();
        assertEquals(Errors.NONE, push(0, request));
        assertEquals(Errors.THROTTLING_QUOTA_EXCEEDED, push(999, request));
        assertEquals(Errors.NONE, push(1, request));
        assertEquals(Errors.NONE, push(0, request.setTerminating(true)));
        assertEquals(Errors.INVALID_REQUEST, push(1_000, request));
        assertEquals(3, fixture.metrics.value("millrace_client_metrics_pushes_total", "result", "stored"));
    }

    @Test
    void aClientLearnsOfAChangedSubscription() {
        var request = firstPush();
        define("all", "sent", 1_000, "");
        assertEquals(Errors.UNKNOWN_SUBSCRIPTION_ID, push(0, request));
        assertEquals(Errors.NONE, push(0, request.setSubscriptionId(subscribe().subscriptionId())));
    }

    @Test
    void invalidPushesAreRefused() throws IOException {
        var request = firstPush();
        var large = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(large)) {
            gzip.write(new byte[2 << 20]);
        }
        assertEquals(Errors.INVALID_RECORD, push(0, request.setMetrics(ByteBuffer.wrap(large.toByteArray()))));
        assertEquals(Errors.TELEMETRY_TOO_LARGE, push(1_000, request.setCompressionType((byte) 1)));
        assertEquals(Errors.UNSUPPORTED_COMPRESSION_TYPE, push(1_000, request.setCompressionType((byte) 9)));
    }

    @Test
    void onlyRequestedPointsWithinTheLimitsAreRead() throws IOException {
        var many = OtlpReader.read(message(OtlpReader.MAX_SAMPLES + 1, 1), ALL);
        assertEquals(
                new ClientSample("sent", true, Map.of("node_id0", "0"), 5),
                many.samples().getFirst());
        assertEquals(OtlpReader.MAX_SAMPLES, many.samples().size());
        assertFalse(many.isComplete());
        assertEquals(
                List.of(),
                OtlpReader.read(message(1, OtlpReader.MAX_LABELS + 1), ALL).samples());
        assertEquals(
                List.of(),
                OtlpReader.read(message(1, 1), new RequestedMetrics(List.of("other"), 100))
                        .samples());
    }

    @Test
    void everyTruncatedMessageIsMalformed() {
        var whole = message(2, 2);
        for (int length = 1; length < whole.length; length++) {
            var part = Arrays.copyOf(whole, length);
            assertThrows(IOException.class, () -> OtlpReader.read(part, ALL));
        }
    }

    @Test
    void seriesAreLimitedAndTheirLabelsUsedAgain() {
        var instances = new ClientInstances();
        var forged = List.of(new ClientSample("sent", true, Map.of("user", "bob"), 5));
        for (long nowMs : List.of(0L, 61_000L)) {
            for (int i = 0; i < 3; i++) {
                var key = new ClientInstances.Key("ann", "app", new Uuid(nowMs, i));
                instances.subscribe(key, ALL, nowMs);
                assertEquals(i < 2, instances.store(key, forged, 2));
            }
            assertEquals(
                    List.of("[app, 0, ann]", "[app, 1, ann]"),
                    instances.samples(nowMs).stream()
                            .map(sample -> List.copyOf(sample.labels().values()).toString())
                            .toList());
        }
    }

    @Test
    void aUserThatHasFilledTheNodeGivesWayDownToAnEqualShare() {
        var instances = new ClientInstances();
        var samples = Collections.nCopies(4, new ClientSample("sent", true, Map.of(), 5));
        for (var user : List.of("ann", "bob", "ann")) {
            for (int i = 0; i < (user.equals("ann") ? ClientInstances.MAX_INSTANCES : 3); i++) {
                var key = new ClientInstances.Key(user, "app", new Uuid(1, i));
                instances.subscribe(key, ALL, 0);
                if (i < 3) instances.store(key, samples, 10);
            }
        }
        assertEquals(
                Map.of("ann", 5L, "bob", 5L),
                instances.samples(0).stream()
                        .collect(Collectors.groupingBy(
                                sample -> sample.labels().getOrDefault("user", ""), Collectors.counting())));
        assertFalse(instances.contains(
                new ClientInstances.Key("ann", "app", new Uuid(1, ClientInstances.MAX_INSTANCES - 1))));
    }

    @Test
    void theLabelsOfAPointAreLimitedInBytes() throws IOException {
        var data = MetricsData.parseFrom(message(1, 1)).toBuilder();
        var value = data.getResourceMetricsBuilder(0)
                .getScopeMetricsBuilder(0)
                .getMetricsBuilder(0)
                .getSumBuilder()
                .getDataPointsBuilder(0)
                .getAttributesBuilder(0)
                .getValueBuilder();
        value.setStringValue("e".repeat(249));
        assertEquals(
                1, OtlpReader.read(data.build().toByteArray(), ALL).samples().size());
        value.setStringValue("€".repeat(249));
        assertEquals(
                new OtlpReader.Result(List.of(), false),
                OtlpReader.read(data.build().toByteArray(), ALL));
    }

    @Test
    void noMoreSeriesAreStoredThanTheSettingAllows() {
        settings = ConfigValues.of(Map.of("client.metrics.max.series", "2"));
        var request = firstPush();
        push(0, request.setMetrics(ByteBuffer.wrap(message(2, 1))));
        push(1_000, request.setMetrics(ByteBuffer.wrap(message(3, 1))));
        assertEquals(1, fixture.metrics.value("millrace_client_metrics_pushes_total", "result", "stored"));
    }
}
