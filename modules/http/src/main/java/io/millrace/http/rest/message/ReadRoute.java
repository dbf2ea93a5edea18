package io.millrace.http.rest.message;

import io.millrace.client.group.GroupMember;
import io.millrace.client.read.MessageSource;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.PartitionSource;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.group.GroupMembers;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.http.rest.route.StreamedBody;
import io.millrace.http.rest.security.BrowserRequests;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `GET /api/v1/topics/{topic}/messages`: reads messages, from given offsets or as a member of a consumer group.
public final class ReadRoute implements Route {

    public static final Set<String> PARAMETERS = Set.of(
            "partition",
            "offset",
            "since",
            "max",
            "timeout",
            "decode",
            "key_as",
            "value_as",
            "group_id",
            "member_id",
            "auto_commit",
            "skip_too_large");

    /// A request with the method HEAD ignores these, so that it neither waits nor takes messages from a group.
    public static final Set<String> PARAMETERS_WITH_EFFECT = Set.of("group_id", "member_id", "auto_commit", "timeout");

    private static final Set<String> PARAMETERS_WITHOUT_GROUP =
            Set.of("partition", "offset", "since", "max", "timeout", "decode", "key_as", "value_as", "skip_too_large");
    private static final Set<String> PARAMETERS_WITH_GROUP = Set.of(
            "group_id",
            "member_id",
            "auto_commit",
            "offset",
            "max",
            "timeout",
            "decode",
            "key_as",
            "value_as",
            "skip_too_large");

    private static final int DEFAULT_MAX = 500;
    private static final int MAX_MAX = 10_000;
    private static final int GROUP_TIMEOUT_MS = 1_000;
    private static final int MAX_TIMEOUT_MS = 300_000;

    private final NewRecords newRecords;
    private final GroupMembers members;
    private final RecordDecoder decoder;

    public ReadRoute(NewRecords newRecords, GroupMembers members, RecordDecoder decoder) {
        this.newRecords = newRecords;
        this.members = members;
        this.decoder = decoder;
    }

    @Override
    public boolean countsMemory() {
        return true;
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var group = request.option("group_id");
        request.requireKnown(group.isPresent() ? PARAMETERS_WITH_GROUP : PARAMETERS_WITHOUT_GROUP);
        int max = (int) request.number("max", DEFAULT_MAX, 1, MAX_MAX);
        long timeoutMs = request.millis("timeout", group.isPresent() ? GROUP_TIMEOUT_MS : 0, MAX_TIMEOUT_MS);
        boolean isStream = request.header("Accept").toLowerCase(Locale.ROOT).contains(EventStream.CONTENT_TYPE);
        if (decoding(request) != null && isStream)
            throw Problem.invalid(
                    "a stream has no decoded messages", "leave out decode, key_as and value_as, or the header Accept");
        if (request.flag("skip_too_large", false)) ReadBudget.current().skipTooLarge();
        ReadBudget.current().expect(ReadBudget.Use.PASS_ON);
        if (decoding(request) != null) ReadBudget.current().expectDecoding();
        var topic = PartitionLeaders.require(request.kafka(), request.parameter("topic"));
        if (group.isPresent()) {
            BrowserRequests.checkChange(request.headers());
            var source = members.open(request, group.get(), topic.name(), options(request), isStream);
            return isStream
                    ? RestResponse.stream(
                            EventStream.CONTENT_TYPE, new EventStream(topic.name(), source, request.sessionEnd()))
                    : poll(request, topic.name(), source, max, Duration.ofMillis(timeoutMs));
        }
        var offsets = StartOffsets.of(request, topic);
        var source = new PartitionSource(request.kafka(), topic.name(), offsets, newRecords);
        if (isStream) {
            EventStream.requireFewPartitions(offsets.size());
            if (request.option("partition").isEmpty()
                    && !request.option("offset").orElse("").contains(":")) source.addChildren();
            return RestResponse.stream(
                    EventStream.CONTENT_TYPE, new EventStream(topic.name(), source, request.sessionEnd()));
        }
        var messages = source.poll(max, Duration.ofMillis(timeoutMs));
        return respond(request, topic.name(), messages, source);
    }

    private @Nullable MessageDecoding decoding(RestRequest request) throws Problem {
        return request.flag("decode", MessageDecoding.isChosenBy(request))
                ? MessageDecoding.of(request, decoder)
                : null;
    }

    private static GroupMember.Options options(RestRequest request) throws Problem {
        return new GroupMember.Options(
                request.flag("auto_commit", true),
                switch (request.option("offset").orElse("earliest")) {
                    case "earliest" -> OffsetLookup.EARLIEST;
                    case "latest" -> OffsetLookup.LATEST;
                    default ->
                        throw Problem.invalid(
                                "with a group, offset is 'earliest' or 'latest': where to begin if it has none",
                                "POST /api/v1/consumer-groups/{group}/offsets sets the offsets of a group");
                });
    }

    private RestResponse poll(RestRequest request, String topic, MessageSource source, int max, Duration timeout)
            throws Problem, IOException, InterruptedException {
        boolean isOpen = true;
        try {
            var messages = source.poll(max, timeout);
            var response = respond(request, topic, messages, source);
            if (!messages.isEmpty()) {
                isOpen = false;
                response = response.writtenBy(new PolledMessages(response, source));
            }
            return response.with("Set-Cookie", GroupMembers.setCookie(source.memberId()));
        } finally {
            if (isOpen) {
                source.onLost(); // there are messages only if the response has failed
                source.close();
            }
        }
    }

    private RestResponse respond(RestRequest request, String topic, List<StoredMessage> messages, MessageSource source)
            throws Problem, IOException, InterruptedException {
        var decoding = decoding(request);
        var decoded = decoding == null ? null : decoding.decode(topic, messages);
        return RestResponse.ofMessages(out -> {
            out.startObject().startArray("messages");
            for (var message : messages) MessageWriter.write(topic, message, out);
            out.endArray().startObject("next_offsets");
            source.nextOffsets().forEach((partition, offset) -> out.field(partition.toString(), offset));
            out.endObject();
            if (decoded != null) decoded.writeTo(out);
            SkippedMessages.writeTo(out);
            if (!source.memberId().isEmpty()) out.field("member_id", source.memberId());
            out.endObject();
        });
    }

    /// The messages for a member of a group. If the client has gone, they are read again.
    private static final class PolledMessages implements StreamedBody {

        private final RestResponse response;
        private final MessageSource source;
        private boolean isSent;

        PolledMessages(RestResponse response, MessageSource source) {
            this.response = response;
            this.source = source;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            var streamed = response.streamed();
            if (streamed == null) StreamedBody.send(out, response.body().array());
            else streamed.writeTo(out);
            isSent = true;
        }

        @Override
        public void close() {
            if (!isSent) source.onLost();
            source.close();
        }
    }
}
