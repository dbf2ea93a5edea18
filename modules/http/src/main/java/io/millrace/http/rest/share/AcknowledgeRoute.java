package io.millrace.http.rest.share;

import io.millrace.client.KafkaSession;
import io.millrace.client.share.Acknowledgement;
import io.millrace.client.share.Receipt;
import io.millrace.client.share.ShareClient;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.Route;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import io.millrace.wire.LeaseField;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/share-groups/{group}/accept`, `release`, `reject` and `renew`: says what has become of one
/// message, or of several.
public final class AcknowledgeRoute implements Route {

    /// Enough for the most receipts, with spaces.
    private static final int MAX_BODY_BYTES = 1 << 20;

    /// What a route does.
    public enum Kind {
        ACCEPT(""),
        RELEASE("delay_ms"),
        REJECT(""),
        RENEW("lock_ms");

        /// The field with a time; empty if there is none.
        private final String timeField;

        Kind(String timeField) {
            this.timeField = timeField;
        }

        /// The last part of the path.
        public String path() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param isBatch whether the client has sent a list, and expects a list
    private record Body(List<String> receipts, boolean isBatch, Acknowledgement what) {}

    private final ShareClient client;
    private final Kind kind;
    private final String example;

    public AcknowledgeRoute(ShareClient client, Kind kind) {
        this.client = client;
        this.kind = kind;
        var time = kind.timeField.isEmpty() ? "" : ", \"%s\": 60000".formatted(kind.timeField);
        this.example = "for example {\"receipt\": \"...\"%s} or {\"receipts\": [\"...\", \"...\"]}".formatted(time);
    }

    @Override
    public RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var group = ShareRequest.group(request);
        var body = RequestJson.parse(ShareRequest.body(request, MAX_BODY_BYTES), example, this::read);
        var problems = acknowledge(request.kafka(), group, body);
        if (!body.isBatch()) {
            var receipt = body.receipts().getFirst();
            var problem = problems.get(receipt);
            if (problem != null) throw problem;
            return RestResponse.json(200, out -> writeResult(receipt, null, out));
        }
        return RestResponse.json(problems.isEmpty() ? 200 : 207, out -> {
            out.startObject().startArray("results");
            for (var receipt : body.receipts()) writeResult(receipt, problems.get(receipt), out);
            out.endArray().endObject();
        });
    }

    /// Returns the receipts that have failed.
    private Map<String, Problem> acknowledge(KafkaSession kafka, String group, Body body)
            throws IOException, InterruptedException {
        var problems = new HashMap<String, Problem>();
        var texts = new HashMap<Receipt, String>();

        for (var text : body.receipts())
            Receipt.decode(group, text)
                    .ifPresentOrElse(receipt -> texts.put(receipt, text), () -> problems.put(text, noReceipt()));
        client.acknowledge(kafka, group, texts.keySet(), body.what())
                .forEach((receipt, failure) -> problems.put(texts.get(receipt), Problem.of(failure)));
        return problems;
    }

    private static Problem noReceipt() {
        return Problem.invalid(
                "this is no receipt of this group", "send a receipt unchanged, to the group that has returned it");
    }

    private static void writeResult(String receipt, @Nullable Problem problem, JsonOutput out) {
        out.startObject().field("receipt", receipt).field("status", problem == null ? 200 : problem.status());
        if (problem != null) problem.writeTo(out.name("problem"));
        out.endObject();
    }

    private Body read(JsonFields<Problem> json) throws Problem {
        List<String> receipts = null;
        boolean isBatch = false;
        int timeMs = LeaseField.OF_GROUP;
        var error = "";
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            if (name.equals("receipt") || name.equals("receipts")) {
                if (receipts != null) throw json.invalid("the body has either one receipt or a list of receipts");
                isBatch = name.equals("receipts");
                receipts = isBatch ? json.texts(ShareRequest.MAX_MESSAGES) : List.of(json.text());
            } else if (!name.isEmpty() && name.equals(kind.timeField)) {
                timeMs = kind == Kind.RENEW
                        ? ShareRequest.lockMs(json)
                        : (int) RequestJson.millis(json, 0, LeaseField.MAX_MS);
            } else if (name.equals("error") && (kind == Kind.RELEASE || kind == Kind.REJECT)) {
                error = json.text();
            } else {
                throw json.unknownField();
            }
        }
        if (receipts == null) throw json.invalid("the body has no receipt");
        return new Body(receipts, isBatch, acknowledgement(timeMs, error));
    }

    private Acknowledgement acknowledgement(int timeMs, String error) {
        return switch (kind) {
            case ACCEPT -> new Acknowledgement.Accept();
            case RELEASE -> new Acknowledgement.Release(timeMs, error);
            case REJECT -> new Acknowledgement.Reject(error);
            case RENEW -> new Acknowledgement.Renew(timeMs);
        };
    }
}
