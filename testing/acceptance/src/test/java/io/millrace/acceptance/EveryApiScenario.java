package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Sends minimal, random and corrupted requests for every API version that the broker advertises.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("protocol")
class EveryApiScenario {

    /// The APIs that clients and tools need.
    private static final Set<ApiKeys> NEEDED = EnumSet.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.METADATA,
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.WRITE_TXN_MARKERS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.SASL_HANDSHAKE,
            ApiKeys.SASL_AUTHENTICATE,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_CONFIG_RESOURCES);

    /// Not sent with random contents, because they would reconfigure the cluster or throttle this client.
    private static final Set<ApiKeys> NOT_AT_RANDOM = EnumSet.of(
            ApiKeys.UNREGISTER_BROKER,
            ApiKeys.UNREGISTER_CONTROLLER,
            ApiKeys.ADD_RAFT_VOTER,
            ApiKeys.REMOVE_RAFT_VOTER,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

    /// Kafka closes the connection or sends no response for minimal requests of these, and for random ones of the
    /// last two.
    private static final Set<ApiKeys> NOT_FOR_KAFKA =
            EnumSet.of(ApiKeys.DESCRIBE_ACLS, ApiKeys.ADD_PARTITIONS_TO_TXN, ApiKeys.PRODUCE);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Timeout for corrupted requests. Some happen to be valid requests that wait, so there may be no response.
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    private final long seed = Long.getLong("acceptance.seed", System.nanoTime());
    private final boolean isKafka = BrokerKind.underTest() instanceof ApacheKafka;
    private final BrokerProcess broker = BrokerProcess.start(Map.of());

    @AfterAll
    void stop() {
        broker.close();
    }

    private record Version(ApiKeys api, short version) {}

    @Test
    void neededApisAreAdvertisedInAllVersions() throws Exception {
        var missing = new ArrayList<String>();
        var there = advertised();
        for (var api : NEEDED) {
            for (short version = api.messageType.lowestSupportedVersion();
                    version <= api.messageType.highestSupportedVersion(false);
                    version++) {
                if (isKafka && NOT_FOR_KAFKA.contains(api)) continue;
                if (!there.contains(new Version(api, version))) missing.add(api + " " + version);
            }
        }
        assertEquals(List.of(), missing);
    }

    @Test
    void minimalRequestsAreAnswered() throws Exception {
        var wrong = new ArrayList<String>();
        for (var one : advertised()) {
            try (var rpc = RawConnection.connect(broker.port(), TIMEOUT)) {
                ApiMessage _ = rpc.call(one.api(), one.version(), minimal(one.api()));
            } catch (IOException | AssertionError | RuntimeException e) {
                wrong.add(one + ": " + e);
            }
        }
        assertEquals(List.of(), wrong);
        assertAlive();
    }

    /// The broker sends a valid response or closes the connection; it never leaves a request without either.
    @Test
    void randomRequestsAreAnsweredOrRefused() throws Exception {
        System.out.println("random requests: -Dacceptance.seed=" + seed);
        var any = anyMessage();
        var wrong = new ArrayList<String>();
        for (var one : advertised()) {
            if (NOT_AT_RANDOM.contains(one.api())) continue;
            for (int i = 0; i < 3; i++) {
                var body = any.randomBody(one.api().messageType.requestSchemas()[one.version()]);
                var outcome = outcome(one, body, TIMEOUT);
                if (!outcome.equals("answered") && !outcome.equals("closed")) wrong.add(one + ": " + outcome);
            }
        }
        assertEquals(List.of(), wrong);
        assertAlive();
    }

    @Test
    void corruptedRequestsDoNotAffectOtherConnections() throws Exception {
        System.out.println("corrupted requests: -Dacceptance.seed=" + seed);
        var any = anyMessage();
        var wrong = new ArrayList<String>();
        try (var other = RawConnection.connect(broker)) {
            for (var one : advertised()) {
                if (NOT_AT_RANDOM.contains(one.api())) continue;
                for (int i = 0; i < 3; i++) {
                    var body =
                            any.corrupted(any.randomBody(one.api().messageType.requestSchemas()[one.version()]));
                    var outcome = outcome(one, body, SHORT_TIMEOUT);
                    if (outcome.startsWith("wrong")) wrong.add(one + ": " + outcome);
                }
                ApiMessage _ = other.call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            }
        }
        assertEquals(List.of(), wrong);
        assertAlive();
    }

    private RandomRequest anyMessage() {
        var topic = TestTopics.create(broker, "any", 2);
        return new RandomRequest(
                new Random(seed), List.of(topic, "any-group", "1", "retention.ms", "range", "consumer"));
    }

    private String outcome(Version one, ByteBuffer body, Duration timeout) {
        try (var rpc = RawConnection.connect(broker.port(), timeout)) {
            rpc.sendBody(one.api(), one.version(), body);
            ApiMessage _ = rpc.receive();
            return "answered";
        } catch (EOFException | SocketException closed) {
            return "closed";
        } catch (SocketTimeoutException timedOut) {
            return "no response";
        } catch (IOException | AssertionError | RuntimeException e) {
            return "wrong " + e;
        }
    }

    /// The API versions that the broker advertises, from the oldest that this client supports.
    private List<Version> advertised() throws IOException {
        try (var rpc = RawConnection.connect(broker)) {
            var request = new ApiVersionsRequestData()
                    .setClientSoftwareName("acceptance")
                    .setClientSoftwareVersion("1");
            ApiVersionsResponseData response = rpc.call(ApiKeys.API_VERSIONS, 4, request);
            var all = new ArrayList<Version>();
            for (ApiVersion api : response.apiKeys()) {
                var key = ApiKeys.forId(api.apiKey());
                int first = Math.max(api.minVersion(), key.messageType.lowestSupportedVersion());
                if (isKafka && NOT_FOR_KAFKA.contains(key)) continue;
                for (int v = first; v <= api.maxVersion(); v++) all.add(new Version(key, (short) v));
            }
            return all;
        }
    }

    private static ApiMessage minimal(ApiKeys api) {
        var request = api.messageType.newRequest();
        if (request instanceof ProduceRequestData produce) produce.setAcks((short) -1);
        if (request instanceof ApiVersionsRequestData versions) {
            versions.setClientSoftwareName("acceptance").setClientSoftwareVersion("1");
        }
        return request;
    }

    private void assertAlive() throws IOException {
        assertTrue(broker.process().isAlive(), broker.process().transcript());
        var topic = TestTopics.create(broker, "alive", 1);
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("alive"))
                            .errorCode());
        }
    }
}
