package io.millrace.http.rest.share;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.share.LeasedMessages;
import io.millrace.client.share.ReceiveOptions;
import io.millrace.client.share.ShareClient;
import io.millrace.http.rest.message.MessageDecoding;
import io.millrace.http.rest.message.RecordDecoder;
import io.millrace.http.rest.message.SkippedMessages;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.json.JsonFields;
import io.millrace.wire.LeaseField;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// `POST /api/v1/share-groups/{group}/receive`: locks messages for a worker, and returns them with their receipts.
public final class ReceiveRoute implements Route {

    private static final String EXAMPLE =
            "for example {\"topics\": [\"jobs\"], \"max\": 10, \"wait_ms\": 20000, \"lock_ms\": 60000, \"decode\": false}";

    /// The body stays in memory while the request waits.
    private static final int MAX_BODY_BYTES = 32 << 10;

    private static final int MAX_TOPICS = 100;
    private static final int DEFAULT_WAIT_MS = 1_000;
    private static final int MAX_WAIT_MS = 300_000;
    private static final byte[] NO_FIELDS = {'{', '}'};

    private record Body(ReceiveOptions options, boolean isDecoded) {}

    private final ShareClient client;
    private final RecordDecoder decoder;

    public ReceiveRoute(ShareClient client, RecordDecoder decoder) {
        this.client = client;
        this.decoder = decoder;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var decoding = MessageDecoding.of(request, decoder);
        var group = ShareRequest.group(request);
        var bytes = ShareRequest.body(request, MAX_BODY_BYTES);
        var body = RequestJson.parse(bytes.length == 0 ? NO_FIELDS : bytes, EXAMPLE, json -> read(group, json));
        boolean isDecoded = body.isDecoded() || MessageDecoding.isChosenBy(request);
        request.memory().keep(2L * bytes.length); // the request may now wait for long
        var budget = ReadBudget.current();
        budget.skipTooLarge();
        budget.expect(ReadBudget.Use.PASS_ON);
        if (isDecoded) budget.expectDecoding();
        var messages = receive(request, body.options());
        if (!messages.hasNext()) {
            messages.close();
            return RestResponse.json(200, out -> {
                SkippedMessages.writeTo(out.startObject().startArray("messages").endArray());
                out.endObject();
            });
        }
        return new ReceivedMessages(group, messages, isDecoded ? decoding : null).respond();
    }

    /// A queue that reads another topic has none with its own name. Its worker is told which topics to ask for.
    private LeasedMessages receive(RestRequest request, ReceiveOptions options)
            throws Problem, IOException, InterruptedException {
        try {
            return client.receive(request.kafka(), options, request.watchClient());
        } catch (ClientException e) {
            var group = options.group();
            boolean isMissing = e.failure() instanceof Failure.Refused refused
                    && refused.code() == Errors.UNKNOWN_TOPIC_OR_PARTITION;
            if (!isMissing || !options.topics().equals(Set.of(group))) throw e;
            var topics = new ShareGroupRequests(request.kafka(), new CoordinatorRequests(group))
                    .progress()
                    .keySet();
            if (topics.isEmpty() || topics.contains(group)) throw e;
            throw Problem.of(e.failure())
                    .withNext("name the topics that the group reads: {\"topics\": [\"%s\"]}"
                            .formatted(String.join("\", \"", topics)));
        }
    }

    private static Body read(String group, JsonFields<Problem> json) throws Problem {
        Set<String> topics = Set.of(group);
        int max = 1;
        long waitMs = DEFAULT_WAIT_MS;
        int lockMs = LeaseField.OF_GROUP;
        boolean isDecoded = false;
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "topics" -> topics = Set.copyOf(json.texts(MAX_TOPICS));
                case "max" -> max = (int) json.number(1, ShareRequest.MAX_MESSAGES);
                case "wait_ms" -> waitMs = RequestJson.millis(json, 0, MAX_WAIT_MS);
                case "lock_ms" -> lockMs = ShareRequest.lockMs(json);
                case "decode" -> isDecoded = json.flag();
                default -> throw json.unknownField();
            }
        }
        if (topics.isEmpty()) throw json.invalid("topics is empty; without it, the topic has the name of the group");
        return new Body(new ReceiveOptions(group, topics, max, Duration.ofMillis(waitMs), lockMs), isDecoded);
    }
}
