package io.millrace.http.rest.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveOptions;
import io.millrace.client.deadletter.RedriveOptions.Destination;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import java.io.IOException;

/// `POST /api/v1/dlq/{topic}/redrive`: sends dead letters back to their share group or their topic, each once.
public final class RedriveRoute {

    private static final String EXAMPLE = "for example {\"to\": \"group\", \"reason\": \"timeout\", \"dry_run\": true}";

    private RedriveRoute() {}

    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var options = RequestJson.parse(request.body().array(), EXAMPLE, RedriveRoute::readOptions);
        var topic = request.parameter("topic");
        var scan = DeadLetterRoutes.scan(request);
        var result = scan.redrive(options);
        boolean lacksRights = result.failed() > 0
                && result.failures().stream().allMatch(each -> each.cause().isMissingRight());
        if (lacksRights && result.redriven() == 0)
            throw new ClientException(result.failures().getFirst().cause());
        return RestResponse.json(result.failed() == 0 ? 200 : 207, out -> {
            out.startObject()
                    .field("topic", topic)
                    .field("to", result.to(options).toString())
                    .field("dry_run", options.isPreview());
            write(result, out);
            out.field("more", result.hasMore() || !scan.isComplete()).endObject();
        });
    }

    private static RedriveOptions readOptions(JsonFields<Problem> json) throws Problem {
        String reason = null;
        String source = null;
        String group = null;
        Destination to = null;
        long beforeMs = Long.MAX_VALUE;
        long max = Long.MAX_VALUE;
        boolean trustsHeaders = false;
        boolean isPreview = false;
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "to" ->
                    to = Destination.parse(json.text()).orElseThrow(() -> json.invalid("to must be group or topic"));
                case "reason" -> reason = json.text();
                case "source" -> source = json.text();
                case "group" -> group = json.text();
                case "until" -> beforeMs = RequestTime.parse("until", json.scalar());
                case "max" -> max = json.number(Long.MAX_VALUE);
                case "trust_headers" -> trustsHeaders = json.flag();
                case "dry_run" -> isPreview = json.flag();
                default -> throw json.unknownField();
            }
        }
        if (trustsHeaders && source == null) throw json.invalid("trust_headers needs the source to trust");
        return new RedriveOptions(
                new DeadLetterSelection(reason, source, group, beforeMs), to, max, trustsHeaders, isPreview);
    }

    private static void write(Redrive.Result result, JsonOutput out) {
        out.field("redriven", result.redriven()).startArray("sources");
        result.sources()
                .forEach((name, count) -> out.startObject()
                        .field("name", name)
                        .field("topic", name)
                        .field("messages", count)
                        .endObject());
        out.endArray()
                .field("duplicates", result.duplicates())
                .field("without_source", result.withoutSource())
                .field("without_content", result.withoutContent())
                .startArray("unconfirmed");
        result.unconfirmed()
                .forEach((name, left) -> out.startObject()
                        .field("name", name)
                        .field("topic", name)
                        .field("messages", left.records())
                        .field("reason", left.reason())
                        .endObject());
        out.endArray().field("failed", result.failed()).startArray("failures");
        for (var failure : result.failures())
            out.startObject()
                    .field("partition", failure.partition())
                    .field("offset", failure.offset())
                    .field("source", failure.source())
                    .field("reason", failure.cause().detail())
                    .endObject();
        out.endArray();
    }
}
