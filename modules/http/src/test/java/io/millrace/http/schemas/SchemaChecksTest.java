package io.millrace.http.schemas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordSchemas.Finding;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SchemaChecksTest {

    private static final Finding MATCHING = new Finding.Matching();

    private final SchemasInMemory topic = new SchemasInMemory();
    private final SchemaStore store = new SchemaStore(topic, topic, "1.0", () -> true);
    private final SchemaChecks checks = new SchemaChecks(store);

    private void register(String subject, String schema) throws InterruptedException {
        var body = "{\"schema\":\"%s\"}".formatted(schema.replace("\"", "\\\""));
        var request = new RegistryRequest("POST", "/subjects/" + subject + "/versions", "", "application/json", body);
        assertEquals(200, store.handle(request, RegistryAccess.UNLIMITED).status());
    }

    /// The schemas 1 and 2 belong to the topic `orders`.
    @BeforeEach
    void registerSchemas() throws InterruptedException {
        register(
                "orders-value",
                "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"paid\",\"type\":\"boolean\"}]}");
        register("orders-key", "\"int\"");
        register("other", "\"long\"");
    }

    private static ByteBuffer withId(int id, int... payload) {
        var bytes = ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id);
        for (int each : payload) bytes.put((byte) each);
        return bytes.flip();
    }

    private Finding check(String name, @Nullable ByteBuffer key, @Nullable ByteBuffer value, boolean decodes) {
        return checks.check(name, LogRecord.of(0, key, value), decodes);
    }

    @Test
    void aValueMustNameASchemaOfItsTopic() {
        assertEquals(MATCHING, check("orders", null, withId(1, 7), false));
        assertEquals(MATCHING, check("orders", null, null, false));
        assertEquals(
                new Finding.Mismatched("the value does not begin with a schema id, as Confluent's serializers"
                        + " and 'millrace produce --schema' write it"),
                check("orders", null, ByteBuffer.wrap(new byte[] {1, 0, 0, 0, 1}), false));
        assertEquals(
                new Finding.Mismatched("the value: there is no schema with the id 9"),
                check("orders", null, withId(9), false));
        assertEquals(
                new Finding.Mismatched(
                        "the value: the schema with the id 3 does not belong to the subject " + "'orders-value'"),
                check("orders", null, withId(3), false));
        assertEquals(MATCHING, check("without-subject", null, withId(3), false));
    }

    @Test
    void aMismatchNamesTheField() {
        assertEquals(MATCHING, check("orders", null, withId(1, 1), true));
        assertEquals(
                new Finding.Mismatched("the value does not match schema 1: Order.paid: a boolean is neither 0 nor 1"),
                check("orders", null, withId(1, 7), true));
        assertEquals(
                new Finding.Mismatched("the value does not match schema 1"),
                check("without-subject", null, withId(1, 7), true),
                "the schema of another topic may be secret");
    }

    @Test
    void keysAreCheckedIfTheyHaveASubject() {
        assertEquals(
                new Finding.Mismatched("the key does not begin with a schema id, as Confluent's serializers write it"),
                check("orders", ByteBuffer.allocate(1), null, false));
        assertEquals(MATCHING, check("orders", withId(2, 2), null, true));
        assertEquals(MATCHING, check("without-subject", ByteBuffer.allocate(1), null, true));
    }

    @Test
    void theTopicIsAskedOnceForManyRecordsWhenItCannotBeRead() {
        var forgetful = new SchemaChecks(store, 0, Duration.ofHours(1).toNanos());
        var right = LogRecord.of(0, null, withId(1, 1));
        assertEquals(MATCHING, forgetful.check("orders", right, true));
        topic.canBeRead = false;
        topic.recreate();
        assertEquals(MATCHING, forgetful.check("orders", right, true));
        int reads = topic.refusedReads.get();
        assertTrue(reads > 0);
        for (int i = 0; i < 100; i++) assertEquals(MATCHING, forgetful.check("orders", right, true));
        assertTrue(topic.refusedReads.get() <= 2 * reads, "it was asked again for each record");
    }

    @Test
    void aTopicWithoutSubjectForKeysTakesRecordsWhenTheRegistryHasNoLeader() {
        var forgetful = new SchemaChecks(store, 0, 0);
        var record = LogRecord.of(0, ByteBuffer.allocate(1), withId(3, 1));
        assertEquals(MATCHING, forgetful.check("without-subject", record, true));
        topic.loseLeader();
        int searches = topic.leaderSearches.get();
        assertEquals(MATCHING, forgetful.check("without-subject", record, true));
        assertEquals(searches, topic.leaderSearches.get(), "it has waited for a leader");
    }

    @Test
    void whatIsKnownDoesNotDependOnTheTopicOfTheRegistry() {
        assertEquals(MATCHING, check("orders", null, withId(1, 1), true));
        topic.canBeRead = false;
        assertEquals(MATCHING, check("orders", null, withId(1, 1), true));
        assertEquals(
                Finding.Undecided.class, check("orders", null, withId(9), true).getClass());
    }

    @Test
    void aSubjectInAContextBelongsToItsTopic() throws InterruptedException {
        register(":.library:loans-value", "\"int\"");
        register(":.library:loans-key", "\"int\"");
        assertEquals(MATCHING, check("loans", withId(1, 7), withId(1, 7), true));
        assertInstanceOf(Finding.Mismatched.class, check("loans", null, withId(3, 7), false));
        assertInstanceOf(Finding.Mismatched.class, check("loans", ByteBuffer.allocate(1), null, false));
    }

    @Test
    void theLastHeaderWithAnIdCounts() {
        assertEquals(MATCHING, checkWithHeaders(1, withId(9), withId(1)));
        assertInstanceOf(Finding.Mismatched.class, checkWithHeaders(7, withId(1)));
        assertInstanceOf(Finding.Mismatched.class, checkWithHeaders(1, withId(3)));
        assertEquals(
                new Finding.Mismatched("the header __value_schema_id is not a schema id"),
                checkWithHeaders(1, ByteBuffer.allocate(2)));
    }

    private Finding checkWithHeaders(int value, ByteBuffer... ids) {
        var headers = new ArrayList<>(List.of(new LogRecord.Header("__key_schema_id", withId(2))));
        for (var id : ids) headers.add(new LogRecord.Header("__value_schema_id", id));
        var record = new LogRecord(0, 0, ByteBuffer.allocate(1), ByteBuffer.wrap(new byte[] {(byte) value}), headers);
        return checks.check("orders", record, true);
    }
}
