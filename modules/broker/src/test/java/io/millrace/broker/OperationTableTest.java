package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.operation.Audit;
import io.millrace.broker.operation.OperationRow;
import io.millrace.client.operation.ActivityOperation;
import io.millrace.client.operation.LinkOperation;
import io.millrace.client.operation.OwnerQueryOperation;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.ApiMetrics;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestMemory;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.tiering.cut.CutRequest;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.Request;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import io.millrace.wire.operation.OtherReadersOperation;
import io.millrace.wire.operation.PrivateOperation;
import io.millrace.wire.operation.TopicUseOperation;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends every row of the table well-formed, malformed and without permission. To see whether a handler runs, the
/// request goes to a copy of its row whose handler only records the question.
class OperationTableTest {

    private static final int GARBAGE_PER_SAMPLE = 20;

    /// Far more than decoding a sample takes, and far less than the counts below would.
    private static final long MAX_DECODING_BYTES = 4 << 20;

    /// Counts of about 270 million and two billion, as varints and as a 32-bit number.
    private static final List<String> HUGE_COUNTS = List.of("ffffff7f", "feffffff07", "7fffffff");

    /// Their tags have any text, or nothing that is read, so no contents are malformed.
    private static final Set<PrivateTag> ANY_CONTENTS =
            Set.of(PrivateTag.ACCESS_QUESTION, PrivateTag.TOPIC_USE, PrivateTag.DELIVERY_COUNTS, PrivateTag.MEMORY);

    @AutoClose
    private final BrokerFixture fixture;

    private final ApiTable table;
    private final KafkaFrameHandler frameHandler;
    private final List<String> auditLines = new ArrayList<>();
    private final List<Uuid> aclIds = new ArrayList<>();
    private boolean isLogBehind;

    OperationTableTest(@TempDir Path dir) throws IOException {
        fixture = new BrokerFixture(dir, 1);
        table = fixture.table(new AccessRules(Set.of("User:admin"), false));
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()));
        var auditLog = new AuditLog(fixture.clock, auditLines::add, () -> isLogBehind);
        frameHandler =
                new KafkaFrameHandler(table, fixture.shards, fixture.clock, fixture.metrics, fixture.memory, auditLog);
    }

    @Test
    void everyTagIsEitherARowOrAField() {
        var tagsOfRows = rows().stream().map(row -> row.operation().tag()).toList();
        for (var tag : PrivateTag.values())
            assertNotEquals(
                    tagsOfRows.contains(tag),
                    ChangingRequests.isField(tag),
                    tag + " needs either a row in OperationTable or an entry in ChangingRequests");
    }

    @Test
    void everyRowHasASampleAndEveryAuditedRowHasAChange() {
        for (var row : rows()) {
            var samples = samplesOf(row);
            assertFalse(samples.isEmpty(), "add a sample of " + row.operation() + " to OperationSample");
            assertEquals(
                    row.audit() instanceof Audit.Changes,
                    samples.stream().anyMatch(sample -> !sample.audited().isEmpty()),
                    row.operation().toString());
        }
    }

    @Test
    void everyChangeIsLoggedUnderANameOfItsOwn() {
        var operations = new HashMap<String, Object>();
        for (var api : ApiKeys.values()) operations.put(api.name, api);
        for (var sample : OperationSample.ALL) {
            var change = rowOf(sample.request()).dispatch(sample.request()).change();
            if (change.isEmpty()) continue;
            var action = change.get().action();
            assertTrue(action.matches("([A-Z][a-z]+){2,}"), action);
            var kind = sample.question().getClass();
            assertEquals(kind, operations.computeIfAbsent(action, _ -> kind), action + " has another meaning");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {LinkRequest.class, StorageQuery.class, LinkQuery.class, CutRequest.class})
    void everyKindOfQuestionHasASample(Class<?> question) {
        for (var kind : kindsOf(question))
            assertTrue(
                    OperationSample.ALL.stream().anyMatch(sample -> kind.isInstance(sample.question())),
                    "add a sample of " + kind.getName() + " to OperationSample");
    }

    @Test
    void theHandlerGetsTheQuestionOfANode() {
        for (var sample : OperationSample.ALL)
            assertEquals(List.of(sample.question()), handled(Sender.NODE, sample.request()));
    }

    @Test
    void aMalformedRequestIsRefusedInBoundedMemoryWithoutItsHandler() {
        long index = fixture.quorum.image().index();
        for (var row : rows()) {
            int refused = 0;
            for (var sample : samplesOf(row))
                for (var contents : corruptionsOf(sample.contents()))
                    if (checkIfMalformed(row.operation(), sample.requestWith(contents))) refused++;
            assertEquals(
                    ANY_CONTENTS.contains(row.operation().tag()),
                    refused == 0,
                    row.operation().toString());
        }
        assertEquals(index, fixture.quorum.image().index(), "the metadata has changed");
    }

    @Test
    void aCarrierWithoutItsItemIsRefused() {
        var requests = List.of(
                PrivateTag.ACCESS_QUESTION.add(new DescribeAclsRequestData()),
                PrivateTag.TOPIC_USE.add(new DescribeShareGroupOffsetsRequestData()),
                PrivateTag.DEAD_LETTER_TOPIC.add(new byte[8], new AlterShareGroupOffsetsRequestData()),
                PrivateTag.DELAYED_RECORDS.add(new byte[24], new ListOffsetsRequestData()),
                PrivateTag.DELAYED_RECORDS.add(new byte[24], new DeleteRecordsRequestData()));
        for (var request : requests) {
            var operation = rowOf(request).operations().stream()
                    .map(OperationRow::operation)
                    .filter(carried -> carried.tag().isIn(request))
                    .findFirst()
                    .orElseThrow();
            assertTrue(checkIfMalformed(operation, request), operation.toString());
        }
    }

    /// The reason quotes the request, and a string of a response has at most 32,767 bytes.
    @Test
    void aLongMalformedRequestGetsAResponse() {
        var request = PrivateTag.BALANCE_PLAN.add(new byte[40_000], new ListPartitionReassignmentsRequestData());
        assertTrue(send(Sender.NODE, request).errors().contains(Errors.INVALID_REQUEST));
    }

    /// A waiting request keeps its decoded question, which no limit of memory counts.
    @Test
    void aLongQuestionIsRefusedBeforeItsQueue() {
        var longestName = "a".repeat(Short.MAX_VALUE);
        var longest = new OtherReadersOperation.Question(longestName, longestName);
        assertEquals(List.of(longest), handled(Sender.NODE, OtherReadersOperation.OTHER_READERS.request(longest)));

        var tooLong = "a".repeat(1 << 16);
        var requests = List.of(
                OtherReadersOperation.OTHER_READERS.request(new OtherReadersOperation.Question("a", tooLong)),
                ActivityOperation.CLIENTS.request(new ClientQuery("", List.of(), tooLong)));
        for (var request : requests)
            assertEquals(
                    Set.of(Errors.INVALID_REQUEST), send(Sender.NODE, request).errors());
    }

    @Test
    void theHandlerRunsWithExactlyThePermissionsOfItsSample() {
        for (var sample : OperationSample.ALL) {
            replaceAcls(allow(sample.permissions()));
            var expected = sample.isForNodes() ? List.of() : List.of(sample.question());
            assertEquals(expected, handled(Sender.CLIENT, sample.request()), sample.toString());
        }
    }

    @Test
    void aSuperUserMayAskAllButTheQuestionsOfNodes() {
        for (var sample : OperationSample.ALL) {
            var expected = sample.isForNodes() ? List.of() : List.of(sample.question());
            assertEquals(expected, handled(Sender.SUPER_USER, sample.request()), sample.toString());
        }
    }

    /// The permission is denied and not only left out, because another permission may imply it.
    @Test
    void aRequestIsRefusedWithoutAnyOneOfItsPermissions() {
        for (var sample : OperationSample.ALL) {
            for (var missing : sample.permissions()) {
                var acls = new ArrayList<>(allow(sample.permissions()));
                acls.add(missing.acl(Acl.Permission.DENY));
                replaceAcls(acls);
                assertRefused(Sender.CLIENT, sample, sample + " without " + missing);
            }
        }
    }

    @Test
    void aRequestIsRefusedWithoutAcls() {
        for (var sample : OperationSample.ALL)
            if (!sample.permissions().isEmpty()) assertRefused(Sender.CLIENT, sample, sample.toString());
    }

    @Test
    void theQuestionOfANodeIsRefusedToASuperUser() {
        for (var sample : OperationSample.ALL)
            if (sample.isForNodes()) assertRefused(Sender.SUPER_USER, sample, sample.toString());
    }

    /// The request has no partitions, for which the check of the carrier has its errors.
    @Test
    void theCreationOfADeadLetterTopicFailsForAUserWhoMayNotReadTheQueuesTopic() {
        replaceAcls(allow(List.of(new OperationSample.Needed(Operation.READ, ResourceType.GROUP, "billing"))));
        var creation = new DeadLetterTopicOperation.Creation("billing", "orders", 1_000);
        var response = send(Sender.CLIENT, DeadLetterTopicOperation.DEAD_LETTER_TOPIC.request(creation));
        assertEquals(
                Errors.TOPIC_AUTHORIZATION_FAILED.code(),
                ((AlterShareGroupOffsetsResponseData) response.message()).errorCode());
    }

    @Test
    void aChangeThatCannotBeLoggedIsRefused() {
        isLogBehind = true;
        var request = LinkOperation.LINK.request(new LinkRequest.Delete("a"));
        assertEquals(
                Set.of(Errors.POLICY_VIOLATION), send(Sender.CLIENT, request).errors());
    }

    @Test
    void anOperationIsIgnoredBelowItsFeatureLevel() {
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number()));
        var topicUse = TopicUseOperation.TOPIC_USE.request(new TopicUseOperation.Question("a", "a"));
        assertEquals(
                Set.of(Errors.UNSUPPORTED_VERSION), send(Sender.NODE, topicUse).errors());
        var owners = OwnerQueryOperation.OWNER_QUERY.request(new OwnerQueryOperation.Question(null));
        assertEquals(List.of(), handled(Sender.NODE, owners));
    }

    private enum Sender {
        NODE,
        CLIENT,
        SUPER_USER
    }

    /// The handler does not run, the sender reads no success, and a change is audited as refused.
    private void assertRefused(Sender sender, OperationSample<?, ?> sample, String description) {
        assertEquals(List.of(), handled(sender, sample.request()), description);

        long index = fixture.quorum.image().index();
        auditLines.clear();
        // a repeated request about a job in the object store is logged only once a minute
        fixture.clock.advance(Duration.ofMinutes(2).toMillis());
        var answer = sample.answerIn(send(sender, sample.request()).message());
        assertTrue(answer.stream().allMatch(OperationTableTest::isFailure), description + " got " + answer);
        assertEquals(index, fixture.quorum.image().index(), "the metadata has changed");

        var expected = sample.audited().isEmpty()
                ? List.of()
                : List.of("\"action\":\"%s\",\"on\":[\"%s\"],\"allowed\":false"
                        .formatted(
                                sample.audited().getFirst(),
                                String.join(
                                        "\",\"",
                                        sample.audited()
                                                .subList(1, sample.audited().size()))));
        var logged = auditLines.stream()
                .map(line -> line.substring(line.indexOf("\"action\""), line.indexOf(",\"errors\"")))
                .toList();
        assertEquals(expected, logged, description);
    }

    private static boolean isFailure(Object answer) {
        return answer instanceof LinkAnswer.Failed
                || answer instanceof LinkReport.Failed
                || answer instanceof StorageAnswer.Failed
                || answer instanceof DelayedAnswer.Failed;
    }

    /// The records that implement a sealed type, also through other sealed types.
    private static List<Class<?>> kindsOf(Class<?> type) {
        if (!type.isSealed()) return List.of(type);
        return Stream.of(type.getPermittedSubclasses())
                .flatMap(subtype -> kindsOf(subtype).stream())
                .toList();
    }

    private static List<Acl> allow(List<OperationSample.Needed> permissions) {
        return permissions.stream()
                .map(needed -> needed.acl(Acl.Permission.ALLOW))
                .toList();
    }

    /// Returns whether the request is malformed: a corrupted request can be another valid request. A node sends
    /// it, since a node passes every check of permissions.
    private <M extends ApiMessage, R extends ApiMessage> boolean checkIfMalformed(
            PrivateOperation<?, ?, M, R> operation, ApiMessage request) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes();
        boolean isHandled = !handled(Sender.NODE, request).isEmpty();
        long decodingBytes = threads.getCurrentThreadAllocatedBytes() - allocatedBytes;
        assertTrue(decodingBytes < MAX_DECODING_BYTES, () -> decodingBytes + " bytes for " + request);

        @SuppressWarnings("unchecked") // the request is of the operation's carrier
        var carrier = (M) request;
        String reason;
        try {
            var _ = operation.readRequest(carrier, DecodedSize.UNLIMITED);
            assertTrue(isHandled, request::toString);
            return false;
        } catch (BufferUnderflowException _) {
            reason = "unexpected end of the data";
        } catch (RuntimeException e) {
            reason = String.valueOf(e.getMessage());
        }
        assertFalse(isHandled, request::toString);
        var response = send(Sender.NODE, request);
        var refusal = operation.refusal(carrier, Errors.INVALID_REQUEST, reason);
        // the sender reads no answer, or a failure with the reason
        assertTrue(operation
                .readResponse(refusal)
                .map(Object::toString)
                .orElse(reason)
                .contains(reason));
        var expected = MessageUtil.toByteBufferAccessor(refusal, (short) response.version())
                .buffer();
        assertTrue(
                response.text()
                        .endsWith(StandardCharsets.ISO_8859_1.decode(expected).toString()),
                request::toString);
        return true;
    }

    /// The contents truncated at every length, with a huge count at every position, and replaced by garbage.
    private static List<byte[]> corruptionsOf(byte[] contents) {
        var all = new ArrayList<byte[]>();
        for (int length = 0; length < contents.length; length++) {
            all.add(Arrays.copyOf(contents, length));
            for (var hex : HUGE_COUNTS) {
                var count = HexFormat.of().parseHex(hex);
                var overwritten = Arrays.copyOf(contents, Math.max(contents.length, length + count.length));
                System.arraycopy(count, 0, overwritten, length, count.length);
                all.add(overwritten);
            }
        }
        var random = new Random(contents.length);
        for (int i = 0; i < GARBAGE_PER_SAMPLE; i++) {
            var garbage = new byte[random.nextInt(1, 100)];
            random.nextBytes(garbage);
            all.add(garbage);
        }
        return all;
    }

    /// The questions that reach the handler of an operation.
    private List<Object> handled(Sender sender, ApiMessage message) {
        var real = rowOf(message);
        var questions = new ArrayList<Object>();
        var operations = new ArrayList<OperationRow<?, ?, ?, ?>>();
        for (var operation : real.operations()) operations.add(recording(operation, questions));
        var row = new ApiTable.Row(
                real.api(), real.minVersion(), real.maxVersion(), real.access(), (_, _) -> new Promise<>(), operations);

        var frame = TestFrame.of(row.api(), row.maxVersion(), message);
        var header = Request.read(frame.bytes());
        var connection = connectionOf(sender);
        var context = new RequestContext(
                header,
                connection,
                fixture.shard(0),
                frame,
                new ApiMetrics(Metrics.NONE, row.api()),
                new RequestMemory(fixture.memory, MemoryAccount.Purpose.REQUEST, connection));
        var request = header.parseUnlimited();
        var decisions = Objects.requireNonNull(table.accessDecisions(fixture.loops.getFirst()));
        var _ = sender == Sender.NODE
                ? row.dispatch(request).handle(context, request)
                : row.handle(context, request, row.dispatch(request), decisions);
        return questions;
    }

    private static <Q, A, M extends ApiMessage, R extends ApiMessage> OperationRow<Q, A, M, R> recording(
            OperationRow<Q, A, M, R> row, List<Object> questions) {
        return new OperationRow<>(row.operation(), row.permission(), row.audit(), (_, question) -> {
            questions.add(question);
            return new Promise<>();
        });
    }

    /// Sends a request to the real table, and expects a response.
    private ResponseFrame send(Sender sender, ApiMessage request) {
        var row = rowOf(request);
        var handler = sender == Sender.NODE ? frameHandler.forNodes() : frameHandler;
        var response = handler.onFrame(connectionOf(sender), TestFrame.of(row.api(), row.maxVersion(), request));
        fixture.runAll();
        return new ResponseFrame(row.api(), row.maxVersion(), response.value());
    }

    private TestConnection connectionOf(Sender sender) {
        var connection = new TestConnection(fixture.loops.getFirst());
        var state = ConnectionState.of(connection);
        switch (sender) {
            case NODE -> state.setNode();
            case CLIENT -> state.setPrincipal(new KafkaPrincipal("User", "anna"));
            case SUPER_USER -> state.setPrincipal(new KafkaPrincipal("User", "admin"));
        }
        return connection;
    }

    private void replaceAcls(List<Acl> acls) {
        var records = new ArrayList<MetadataRecord>();
        for (var id : aclIds) records.add(new MetadataRecord.AclRemoved(id));
        aclIds.clear();
        for (var acl : acls) {
            aclIds.add(new Uuid(9, aclIds.size()));
            records.add(new MetadataRecord.AclAdded(aclIds.getLast(), acl));
        }
        fixture.applyRecords(records.toArray(MetadataRecord[]::new));
    }

    private ApiTable.Row rowOf(ApiMessage request) {
        return Objects.requireNonNull(table.row(ApiKeys.forId(request.apiKey())));
    }

    private List<OperationRow<?, ?, ?, ?>> rows() {
        return table.rows().stream().flatMap(api -> api.operations().stream()).toList();
    }

    private static List<OperationSample<?, ?>> samplesOf(OperationRow<?, ?, ?, ?> row) {
        return OperationSample.ALL.stream()
                .filter(sample -> sample.operation().equals(row.operation()))
                .toList();
    }
}
