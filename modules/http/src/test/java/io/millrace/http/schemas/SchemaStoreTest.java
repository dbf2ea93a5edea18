package io.millrace.http.schemas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.http.schemas.SchemasInMemory.Fault;
import io.millrace.metadata.image.Fork;
import io.millrace.model.link.MirrorState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SchemaStoreTest {

    private final SchemasInMemory topic = new SchemasInMemory();
    private final SchemaStore first = new SchemaStore(topic, topic, "1.0", () -> true);
    private final SchemaStore second = new SchemaStore(topic, topic, "1.0", () -> true);

    private static RegistryReply send(SchemaStore node, String method, String path, String body)
            throws InterruptedException {
        return node.handle(new RegistryRequest(method, path, "", "application/json", body), RegistryAccess.UNLIMITED);
    }

    private static RegistryReply register(SchemaStore node, String subject, String name) throws InterruptedException {
        String schema = "{\\\"type\\\":\\\"enum\\\",\\\"name\\\":\\\"%s\\\",\\\"symbols\\\":[]}".formatted(name);
        return send(node, "POST", "/subjects/" + subject + "/versions", "{\"schema\":\"" + schema + "\"}");
    }

    private static String idIn(RegistryReply reply) {
        assertEquals(200, reply.status(), reply.body());
        return reply.body().replaceAll(".*\"id\":([0-9]+).*", "$1");
    }

    @Test
    void idsAreSkippedOnceIfTheBackupsCannotBeChecked() throws InterruptedException {
        register(first, "a", "A");
        var unchecked = new SchemaStore(topic, topic, "1.0", () -> false, Duration.ofMillis(200), 1 << 20);
        int id = Integer.parseInt(idIn(register(unchecked, "b", "B")));
        assertTrue(id > 10_000, "id " + id);
        assertEquals("" + (id + 1), idIn(register(unchecked, "c", "C")));
    }

    @Test
    void aNewSchemaWaitsForTheCheckOfTheBackups() throws InterruptedException {
        register(first, "a", "A");
        var polls = new AtomicInteger();
        var starting = new SchemaStore(topic, topic, "1.0", () -> polls.incrementAndGet() > 5);
        assertEquals("2", idIn(register(starting, "b", "B")));
    }

    @Test
    void aSchemaIsKnownToAllNodesAtOnce() throws InterruptedException {
        assertEquals("[]", send(second, "GET", "/subjects", "").body());
        register(first, "a", "A");
        assertEquals("[\"a\"]", send(first, "GET", "/subjects", "").body());
        assertEquals("[\"a\"]", send(second, "GET", "/subjects", "").body());
    }

    /// A node reads the topic only when it gets a request, which may be after the tombstone has expired.
    @Test
    void aSchemaThatWasDeletedForGoodIsGoneAlsoOnANodeThatWasNotAskedForLong() throws InterruptedException {
        register(first, "a", "A");
        assertEquals("[\"a\"]", send(second, "GET", "/subjects", "").body());
        send(first, "DELETE", "/subjects/a", "");
        var forGood = new RegistryRequest("DELETE", "/subjects/a", "permanent=true", "application/json", "");
        assertEquals(200, first.handle(forGood, (_, _) -> true).status());
        register(first, "b", "B");
        topic.compact();

        assertEquals("[\"b\"]", send(second, "GET", "/subjects", "").body());
    }

    @Test
    void theIdsOfLostSchemasAreSkippedOnceForEachLossInAllContexts() throws InterruptedException {
        register(first, "a", "A");
        int lost = newId(first, ":.c:lost");
        for (var name : List.of("b", "c")) {
            topic.loseLastRecord();

            int next = newId(second, ":.c:" + name);

            assertTrue(next > lost + 1_000, next + " after " + lost);
            assertEquals(
                    404, send(first, "GET", "/subjects/:.c:lost/versions", "").status());
            lost = newId(first, ":.c:lost");
            assertEquals(next + 1, lost);
        }
    }

    @Test
    void idsAreSkippedIfTheBackupHadNoSchemaYet() throws InterruptedException {
        topic.restoreOtherTopic();

        assertTrue(newId(first, "a") > 1_000);
    }

    @Test
    void aFailoverSkipsIdsAndAPromotionDoesNot() throws InterruptedException {
        register(first, "a", "A");

        topic.detach(MirrorState.PROMOTED);
        assertEquals(2, newId(first, "b"));
        topic.detach(MirrorState.FAILED_OVER);
        assertTrue(newId(first, "c") > 1_000);
    }

    @Test
    void idsSkipOnceForEachLossyForkAndNeverForARestart() throws InterruptedException {
        int last = newId(first, "a");
        for (var name : List.of("b", "c")) {
            topic.fork(Fork.Cause.RESTART);
            assertEquals(last + 1, newId(first, name));
            topic.fork(Fork.Cause.PARTIAL_START);
            int skipped = newId(second, name + name);
            assertTrue(skipped > last + 1_000);
            last = skipped;
        }
    }

    private static int newId(SchemaStore node, String subject) throws InterruptedException {
        return Integer.parseInt(idIn(register(node, subject, subject.replaceAll("\\W", ""))));
    }

    @Test
    void aNodeWaitsForAllRecordsOfASlowLeader() throws InterruptedException {
        register(first, "a", "A");
        topic.emptyFetches = 3;
        assertEquals("[\"a\"]", send(second, "GET", "/subjects", "").body());
        assertEquals(0, topic.emptyFetches);
    }

    @Test
    void nodesThatWriteAtTheSameTimeNeverShareAnId() throws Exception {
        int schemas = 40;
        var requests = new ArrayList<Callable<String>>();
        for (int i = 0; i < schemas; i++) {
            var node = i % 2 == 0 ? first : second;
            String name = "S" + i;
            requests.add(() -> idIn(register(node, name, name)));
        }
        var ids = new TreeSet<String>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var id : threads.invokeAll(requests)) ids.add(id.get());
        }
        assertEquals(schemas, ids.size());
        assertEquals(schemas, topic.size());
    }

    /// Its schema may be large, or be compared with many others.
    @Test
    void aRequestThatTakesLongDelaysNobody() throws Exception {
        register(first, "a", "A");
        var isDecided = new CountDownLatch(1);
        var mayGoOn = new CountDownLatch(1);
        RegistryAccess slow = (_, _) -> {
            isDecided.countDown();
            try {
                return mayGoOn.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                return false;
            }
        };
        var request = new RegistryRequest(
                "POST", "/subjects/b/versions", "", "application/json", "{\"schema\":\"\\\"int\\\"\"}");
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var late = threads.submit(() -> first.handle(request, slow));
            isDecided.await();
            var others = threads.submit(() -> idIn(register(first, "c", "C"))
                    + send(first, "GET", "/subjects", "").body());
            assertEquals("2[\"a\",\"c\"]", others.get(20, TimeUnit.SECONDS));
            mayGoOn.countDown();
            assertEquals("3", idIn(late.get()));
        } finally {
            mayGoOn.countDown();
        }
    }

    @Test
    void aChangeWhoseResponseWasLostIsMadeOnceAndReported() throws InterruptedException {
        register(first, "a", "A");
        topic.faults.addAll(List.of(Fault.LOST_REQUEST, Fault.LOST_RESPONSE));
        assertEquals("[1]", send(first, "DELETE", "/subjects/a", "").body());
        assertEquals(2, topic.size());
    }

    @Test
    void aDecisionIsRepeatedWhenSomethingElseWasStored() throws InterruptedException {
        register(first, "a", "A");
        topic.append(
                "{\"keytype\":\"SCHEMA\",\"subject\":\"b\",\"version\":1,\"magic\":1}",
                "{\"subject\":\"b\",\"version\":1,\"id\":2,\"schema\":\"\\\"int\\\"\"}");
        assertEquals("3", idIn(register(first, "c", "C")));
    }

    @Test
    void withoutTheTopicOnlyWhatIsKnownIsAnswered() throws InterruptedException {
        register(second, "a", "A");
        var first = new SchemaStore(topic, topic, "1.0", () -> true, Duration.ofMillis(100), 1 << 20);
        assertEquals(200, send(first, "GET", "/subjects", "").status());
        topic.canBeRead = false;
        assertEquals("1", idIn(send(first, "GET", "/subjects/a/versions/1", "")));
        assertEquals("1", idIn(register(first, "a", "A")));
        var unknown = send(first, "GET", "/subjects/b/versions/1", "");
        assertEquals(503, unknown.status());
        assertTrue(unknown.body().contains("cannot be read now"), unknown.body());
        assertEquals(503, register(first, "b", "B").status());
        assertEquals(405, send(first, "PATCH", "/subjects", "").status());
    }

    @Test
    void noSchemaIsAddedWhileOtherStateFillsTheHeap() throws InterruptedException {
        var heap = new MemoryAccount(100_000);
        var otherBytes = new AtomicLong();
        heap.track(otherBytes::get);
        first.countIn(heap);
        assertEquals(200, register(first, "a", "A").status());

        otherBytes.set(80_000);
        var refusal = register(first, "b", "B");
        assertTrue(refusal.body().contains("leave no heap"), refusal.body());
        assertEquals(200, register(first, "a", "A").status());

        otherBytes.set(0);
        assertEquals(200, register(first, "b", "B").status());
    }

    @Test
    void settingsCountAsMuchAsSchemas() throws InterruptedException {
        var first = new SchemaStore(topic, topic, "1.0", () -> true, Duration.ofMinutes(1), 10_000);
        String large = "{\"defaultMetadata\":{\"properties\":{\"a\":\"" + "b".repeat(10_000) + "\"}}}";
        assertEquals(200, send(first, "PUT", "/config/a", large).status());
        assertEquals(500, send(first, "PUT", "/config/b", large).status());
        assertEquals(500, register(first, "c", "C").status());
        assertEquals(200, send(first, "DELETE", "/config/a", "").status());
        assertEquals(200, register(first, "c", "C").status());
    }

    @Test
    void aTopicThatDoesNotFitIntoMemoryIsNotReadForEachRequest() throws InterruptedException {
        register(first, "a", "A");
        var reader = new SchemaTopic(topic, () -> new SchemaRegistry("cluster", "1.0"), 1);
        assertTrue(reader.readToEnd().startsWith("the schemas take more than"));
        topic.canBeRead = false;
        assertTrue(reader.readToEnd().startsWith("the schemas take more than"));
        assertEquals(0, topic.refusedReads.get());
    }

    @Test
    void aRequestWaitsForALeader() throws Exception {
        register(first, "a", "A");
        topic.canBeRead = false;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var read = threads.submit(() -> send(first, "GET", "/subjects/b/versions/1", ""));
            var written = threads.submit(() -> register(second, "b", "B"));
            while (topic.refusedReads.get() < 10) Thread.onSpinWait();
            topic.canBeRead = true;
            assertEquals("2", idIn(written.get()));
            assertTrue(read.get().status() != 503, read.get().body());
        }
    }
}
