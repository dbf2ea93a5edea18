package io.millrace.http.rest.deadletter;

import io.millrace.client.cost.CostSurvey;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterCount;
import io.millrace.client.deadletter.DeadLetterScan;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.plan.Consent;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.message.MessageWriter;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// `/api/v1/dlq`: shows and deletes dead letters. [RedriveRoute] sends them back.
public final class DeadLetterRoutes {

    public static final Set<String> PARAMETERS = Set.of("reason", "source", "group", "until", "max", "as_text");

    private static final String PURGE_EXAMPLE =
            "for example {\"redriven\": true, \"until\": \"2026-12-24T18:00:00Z\", \"dry_run\": true}";
    private static final int MAX_MESSAGES = 1_000;
    private static final long MAX_BYTES = 4 << 20;
    private static final DeadLetterScan.Limits LIMITS =
            new DeadLetterScan.Limits(Duration.ofSeconds(20), Duration.ofSeconds(10));

    private DeadLetterRoutes() {}

    /// `GET dlq`: the topics of share groups, and those whose names say that they have dead letters.
    public static RestResponse topics(RestRequest request) throws Problem, IOException, InterruptedException {
        var found = DeadLetterCount.ofAllTopics(request.kafka(), true);
        return RestResponse.json(200, out -> {
            out.startObject().startArray("topics");
            found.forEach((name, each) -> out.startObject()
                    .field("name", name)
                    .field("topic", name)
                    .field("messages", each.records())
                    .optionalField("waiting", Optional.ofNullable(each.waiting()))
                    .endObject());
            out.endArray().endObject();
        });
    }

    /// `GET dlq/{topic}`: the dead letters with their content.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        var until = request.option("until");
        var selection = new DeadLetterSelection(
                request.query().get("reason"),
                request.query().get("source"),
                request.query().get("group"),
                until.isEmpty() ? Long.MAX_VALUE : RequestTime.parse("until", until.get()));
        long max = request.number("max", 100, 1, MAX_MESSAGES);
        boolean mayBeJson = !request.flag("as_text", false);
        var budget = ReadBudget.current();
        budget.expect(ReadBudget.Use.COLLECT);
        var listing = scan(request).list(selection::selects, max, MAX_BYTES);
        budget.await(listing.letters().stream()
                .mapToLong(letter -> letter.record().sizeBytes())
                .sum());
        return RestResponse.ofMessages(out -> {
            out.startObject().field("topic", topic).startArray("dead_letters");
            for (var letter : listing.letters()) write(topic, letter, listing.knowsStates(), mayBeJson, out);
            out.endArray().field("more", listing.hasMore()).endObject();
        });
    }

    private static void write(String topic, DeadLetter letter, boolean knowsState, boolean mayBeJson, JsonOutput out) {
        out.startObject().field("state", knowsState ? letter.state().toString() : null);
        var origin = letter.origin();
        if (origin != null) {
            out.startObject("source")
                    .field("topic", origin.topic())
                    .optionalField("partition", known(origin.partition()))
                    .optionalField("offset", known(origin.offset()))
                    .endObject()
                    .field("writer", origin.writer().title())
                    .field("group_id", origin.group().isEmpty() ? null : origin.group())
                    .optionalField("deliveries", known(origin.deliveryCount()))
                    .field("reason", origin.reason());
        }
        MessageWriter.write(
                topic, StoredMessage.of(letter.partition(), letter.record()), mayBeJson, out.name("message"));
        out.endObject();
    }

    private static Optional<Long> known(long number) {
        return number < 0 ? Optional.empty() : Optional.of(number);
    }

    /// What to delete.
    private record Purge(boolean isRedrivenOnly, long beforeMs, boolean isPreview) {

        private static Purge read(JsonFields<Problem> json) throws Problem {
            boolean isRedrivenOnly = false;
            long beforeMs = Long.MAX_VALUE;
            boolean isPreview = false;
            for (var name = json.nextField(); name != null; name = json.nextField()) {
                switch (name) {
                    case "redriven" -> isRedrivenOnly = json.flag();
                    case "until" -> beforeMs = RequestTime.parse("until", json.scalar());
                    case "dry_run" -> isPreview = json.flag();
                    default -> throw json.unknownField();
                }
            }
            return new Purge(isRedrivenOnly, beforeMs, isPreview);
        }
    }

    /// `POST dlq/{topic}/purge`: deletes dead letters, in each partition up to the first that has to stay.
    public static RestResponse purge(RestRequest request) throws Problem, IOException, InterruptedException {
        ReadBudget.current().expect(ReadBudget.Use.PASS_ON);
        var topic = request.parameter("topic");
        var wanted = RequestJson.parse(request.body().array(), PURGE_EXAMPLE, Purge::read);
        var scan = scan(request);
        var purge = scan.purge(wanted.isRedrivenOnly(), wanted.beforeMs());
        var costs = wanted.isPreview()
                ? CostSurvey.of(request.kafka(), purge.plan())
                : DryRun.confirm(request, purge.plan(), Consent.none());
        if (!wanted.isPreview()) DryRun.runChecked(request, purge.plan(), costs);
        return RestResponse.json(
                        200,
                        out -> out.startObject()
                                .field("topic", topic)
                                .field("dry_run", wanted.isPreview())
                                .field("deleted_messages", purge.count())
                                .field("more", !scan.isComplete())
                                .endObject())
                .with(costs);
    }

    static DeadLetterScan scan(RestRequest request) throws IOException, InterruptedException {
        return new DeadLetterScan(
                request.kafka(), TopicMetadata.require(request.kafka(), request.parameter("topic")), LIMITS);
    }
}
