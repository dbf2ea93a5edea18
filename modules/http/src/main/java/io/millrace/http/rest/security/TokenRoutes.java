package io.millrace.http.rest.security;

import io.millrace.client.FieldNames;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Tokens;
import io.millrace.client.security.Tokens.Token;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/// `/api/v1/tokens`: delegation tokens, whose secrets are bearer tokens for this API.
public final class TokenRoutes {

    private static final String EXAMPLE = "for example {\"lifetime_ms\": 3600000}, or no body";

    private TokenRoutes() {}

    /// `POST tokens`: the only response with the secret.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        long lifetimeMs = request.body().hasRemaining()
                ? RequestJson.parse(request.body().array(), EXAMPLE, TokenRoutes::readLifetimeMs)
                : 0;
        var token = Tokens.create(request.kafka(), lifetimeMs);
        return RestResponse.ofTree(
                201, fields(token).put("token", token.secret()).values());
    }

    /// `GET tokens`.
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var tokens = Tokens.list(request.kafka()).stream()
                .map(token -> fields(token).values())
                .toList();
        return RestResponse.ofTree(200, Map.of("tokens", tokens));
    }

    /// `POST tokens/{token}/renew`.
    public static RestResponse renew(RestRequest request) throws Problem, IOException, InterruptedException {
        var renewal = new Tokens.Renew(find(request));
        if (request.flag("dry_run", false))
            renewal.requirePossible(request.kafka().user(), System.currentTimeMillis());
        return DryRun.run(request, Plan.of(renewal), _ -> respond(find(request)));
    }

    /// `DELETE tokens/{token}`.
    public static RestResponse revoke(RestRequest request) throws Problem, IOException, InterruptedException {
        var token = find(request);
        return DryRun.run(
                request, Plan.of(new Tokens.Revoke(token, request.kafka().user())), _ -> respond(token));
    }

    private static Token find(RestRequest request) throws IOException, InterruptedException {
        return Tokens.require(request.kafka(), request.parameter("token"));
    }

    private static RestResponse respond(Token token) {
        return RestResponse.ofTree(200, fields(token).values());
    }

    private static FieldNames.Fields fields(Token token) {
        return FieldNames.SNAKE_CASE
                .object()
                .put("token_id", token.id())
                .put("owner", token.owner())
                .put("expires", Instant.ofEpochMilli(token.expiryMs()).toString())
                .put(
                        "renewable_until",
                        Instant.ofEpochMilli(token.maxExpiryMs()).toString());
    }

    private static long readLifetimeMs(JsonFields<Problem> json) throws Problem {
        long lifetimeMs = 0;
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            if (!name.equals("lifetime_ms")) throw json.unknownField();
            lifetimeMs = RequestJson.millis(json, 1, Long.MAX_VALUE);
        }
        return lifetimeMs;
    }
}
