package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.acceptance.LargeHttpRequests.Request;
import io.millrace.acceptance.LargeHttpRequests.Sized;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Sends the largest requests that a [StrainedNode] accepts, for every route of the REST API and of the schema
/// registry.
///
/// `-Dacceptance.requests=REGEX` selects requests of [#allLargeRequestsAreAnsweredOrRefused] by their names.
@MillraceOnly("Kafka has no HTTP port")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
@Tag("http")
@Weight(2)
class LargeHttpRequestScenario {

    private static final long SEED = Long.getLong("acceptance.seed", 1);
    private static final int SAMPLE = 40;

    /// A request that is refused is repeated with less, down to this size. A text of Kafka has 32,767 bytes.
    private static final int MIN_BYTES = 32_000;

    private static final int FAILED = -1;

    private static final int SMALL_SCHEMAS = 50;
    private static final int LARGE_SCHEMAS = 8;
    private static final int SHOWN_BYTES = 200;

    private final StrainedNode node = new StrainedNode(Map.of("delegation.token.secret.key", "a secret"));
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /// The smallest size that has got status 413, by the kind of the part that grows.
    private final Map<String, Integer> tooLargeBytes = new HashMap<>();

    /// The node that has the state for HTTP.
    private @Nullable BrokerProcess prepared;

    private record Answer(int status, String beginning, long bytes) {}

    @AfterAll
    void stop() {
        client.shutdownNow();
        node.close();
    }

    @Test
    void aSampleOfLargeRequestsIsAnsweredOrRefused() throws Exception {
        var requests = new ArrayList<>(allRequests());
        Collections.shuffle(requests, new Random(SEED));
        for (var request : inOrder(requests.subList(0, SAMPLE))) send(request);
        node.assertNoFindings("-Dacceptance.seed=" + SEED);
    }

    @Test
    @Tag("nightly")
    @Timeout(90 * 60)
    void allLargeRequestsAreAnsweredOrRefused() throws Exception {
        var wanted = Pattern.compile(System.getProperty("acceptance.requests", ""));
        for (var request : inOrder(allRequests()))
            if (wanted.matcher(request.name()).find()) send(request);
        node.assertNoFindings("all requests");
    }

    private List<Request> allRequests() throws IOException {
        return LargeHttpRequests.of(HttpApi.of(node.broker()).description().document());
    }

    /// Reads come first and deletions last, so that most requests find the original state.
    private static List<Request> inOrder(List<Request> requests) {
        var methods = List.of("GET", "POST", "PATCH", "PUT", "DELETE");
        return requests.stream()
                .sorted(Comparator.comparingInt(request -> methods.indexOf(request.method())))
                .toList();
    }

    /// Begins at the limit for a body or URL, and goes on with less until the size is no reason for a refusal.
    /// Sizes are left out if half of them is too large already, as it was for the last request of this kind.
    private void send(Request request) throws Exception {
        prepare();
        int bytes = request.maxBytes();
        var kind = bytes + request.name().substring(request.name().lastIndexOf(' '));
        int tooLarge = tooLargeBytes.getOrDefault(kind, bytes);
        if (tooLarge < bytes) {
            int status = send(request, tooLarge);
            if (status == FAILED) return;
            if (status == 413) bytes = tooLarge / 2;
        }
        while (true) {
            int status = send(request, bytes);
            if (bytes <= MIN_BYTES || !List.of(400, 413, 414, 422, 431).contains(status)) return;
            if (status == 413) tooLargeBytes.put(kind, bytes);
            bytes = Math.max(MIN_BYTES, bytes / (status == 413 ? 2 : 8));
        }
    }

    /// Returns the status, or [#FAILED].
    private int send(Request request, int bytes) {
        var sized = request.ofSize().apply(bytes);
        var status = new AtomicInteger();
        boolean isFine = node.strain("%s, %d bytes".formatted(request.name(), bytes), () -> {
            var answer = exchange(request.method(), sized);
            if (answer.status() == 500) throw new AssertionError(answer);
            status.set(answer.status());
            return answer.toString();
        });
        return isFine ? status.get() : FAILED;
    }

    private Answer exchange(String method, Sized sized) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(node.broker().httpUri(sized.path()))
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofByteArray(sized.body().getBytes(StandardCharsets.UTF_8)))
                .build();
        var response = client.send(request, BodyHandlers.ofInputStream());
        try (var body = response.body()) {
            var beginning = body.readNBytes(SHOWN_BYTES);
            return new Answer(
                    response.statusCode(),
                    new String(beginning, StandardCharsets.UTF_8).strip(),
                    beginning.length + body.transferTo(OutputStream.nullOutputStream()));
        }
    }

    /// Adds messages, a queue and schemas to the state of a new node.
    private void prepare() throws IOException, InterruptedException {
        if (node.broker().equals(prepared)) return;
        prepared = node.broker();
        var messages = new ArrayList<String>();
        for (int i = 0; i < 20_000; i++)
            messages.add("{\"key\":\"%d\",\"value\":\"%s\"}".formatted(i, "v".repeat(300)));
        post(201, "/api/v1/topics/" + LargeState.topic(0) + "/messages", String.join("\n", messages));
        post(201, "/api/v1/queues", "{\"name\":\"%s\"}".formatted(LargeHttpRequests.QUEUE));
        for (int i = 0; i < SMALL_SCHEMAS + LARGE_SCHEMAS; i++) {
            var schema = "{\"type\":\"record\",\"name\":\"R%d\",\"doc\":\"%s\",\"fields\":[]}"
                    .formatted(i, "d".repeat(i < SMALL_SCHEMAS ? 0 : 900_000));
            post(200, "/subjects/subject-" + i + "/versions", "{\"schema\":\"" + schema.replace("\"", "\\\"") + "\"}");
        }
    }

    private void post(int status, String path, String body) throws IOException, InterruptedException {
        var answer = exchange("POST", new Sized(path, body));
        assertEquals(status, answer.status(), answer::toString);
    }
}
