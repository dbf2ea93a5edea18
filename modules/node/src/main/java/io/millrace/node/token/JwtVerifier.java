package io.millrace.node.token;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.model.Clock;
import io.millrace.request.login.TokenVerifier;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// Checks JSON Web Tokens (RFC 7519): the signature, and then the issuer, the audience and the time.
public final class JwtVerifier implements TokenVerifier {

    /// What tokens must contain.
    ///
    /// @param issuer    the `iss` claim
    /// @param audiences the `aud` claim must have one of them
    /// @param userClaim the claim with the name of the user
    /// @param clockSkew by how much the clock of the issuer may differ
    public record Rules(String issuer, List<String> audiences, String userClaim, Duration clockSkew) {

        public Rules {
            audiences = List.copyOf(audiences);
        }
    }

    private final Rules rules;
    private final PublishedKeys keys;
    private final Clock clock;

    public JwtVerifier(Rules rules, PublishedKeys keys, Clock clock) {
        this.rules = rules;
        this.keys = keys;
        this.clock = clock;
    }

    @Override
    public Result verify(String token) {
        var parts = token.split("\\.", -1);
        if (parts.length != 3) return new Result.Invalid("it is not a signed JSON Web Token");
        try {
            var base64 = Base64.getUrlDecoder();
            var problem = findSignatureProblem(
                    JsonMembers.parse(base64.decode(parts[0])),
                    (parts[0] + "." + parts[1]).getBytes(US_ASCII),
                    base64.decode(parts[2]));
            return problem.isPresent() ? problem.get() : checkClaims(JsonMembers.parse(base64.decode(parts[1])));
        } catch (IllegalArgumentException e) {
            return new Result.Invalid("a part of it is malformed: " + e.getMessage());
        }
    }

    private Optional<Result> findSignatureProblem(JsonMembers header, byte[] content, byte[] signature) {
        var algorithm = SignatureAlgorithm.find(header.text("alg"));
        if (algorithm.isEmpty()) return invalid("its algorithm is '%s'".formatted(header.text("alg")));
        if (header.has("crit")) return invalid("it has extensions that must be understood");
        var id = header.text("kid");
        boolean areKeysRecent = keys.areRecent(); // before they are looked at: newer ones may replace them
        var candidates = keys.current().stream()
                .filter(key -> id.isEmpty() || key.id().equals(id))
                .filter(key -> key.algorithm().isEmpty() || key.algorithm().equals(header.text("alg")))
                .filter(key -> algorithm.get().fits(key.key()))
                .toList();
        if (candidates.stream().anyMatch(key -> algorithm.get().verifies(key.key(), content, signature)))
            return Optional.empty();
        var reason = candidates.isEmpty()
                ? "the identity provider has no key '%s' for %s".formatted(id, algorithm.get())
                : "its signature is wrong";
        boolean isKeyKnown = !candidates.isEmpty() && !id.isEmpty();
        if (!isKeyKnown) keys.requestRefresh();
        return isKeyKnown || areKeysRecent ? invalid(reason) : Optional.of(new Result.Unknown(reason));
    }

    private static Optional<Result> invalid(String reason) {
        return Optional.of(new Result.Invalid(reason));
    }

    private Result checkClaims(JsonMembers claims) {
        if (!claims.text("iss").equals(rules.issuer()))
            return new Result.Invalid("its issuer is '%s'".formatted(claims.text("iss")));
        if (claims.texts("aud").stream().noneMatch(rules.audiences()::contains))
            return new Result.Invalid("its audience is " + claims.texts("aud"));
        var expiry = claims.number("exp");
        if (expiry == null) return new Result.Invalid("it does not expire");
        double nowSeconds = clock.wallMs() / 1000.0;
        double skewSeconds = rules.clockSkew().toSeconds();
        if (nowSeconds >= expiry + skewSeconds) return new Result.Invalid("it has expired");
        var start = claims.number("nbf");
        if (start != null && nowSeconds < start - skewSeconds) return new Result.Invalid("it is not valid yet");
        var user = claims.text(rules.userClaim());
        if (user.isBlank()) return new Result.Invalid("it has no claim '%s'".formatted(rules.userClaim()));
        long remainingMs = Math.max(1, (long) ((expiry + skewSeconds - nowSeconds) * 1000));
        return new Result.Valid(user, Duration.ofMillis(remainingMs));
    }
}
