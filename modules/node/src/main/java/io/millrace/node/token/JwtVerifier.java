package io.millrace.node.token;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.config.SaslSettings;
import io.millrace.model.Clock;
import io.millrace.request.login.TokenVerifier;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Checks JSON Web Tokens (RFC 7519): the signature, and then the issuer, the audience and the time.
public final class JwtVerifier implements TokenVerifier {

    /// What tokens must contain.
    ///
    /// @param issuer    the `iss` claim
    /// @param audience  the rule for the `aud` claim
    /// @param claims    where the name and the groups of the user are
    /// @param clockSkew by how much the clock of the issuer may differ
    public record Rules(String issuer, Audience audience, UserClaims claims, Duration clockSkew) {}

    /// Three parts in Base64. The library would skip other characters.
    private static final Pattern SIGNED_TOKEN = Pattern.compile("[\\w=-]+\\.[\\w=-]+\\.[\\w=-]*");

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
        if (!SIGNED_TOKEN.matcher(token).matches()) return new Result.Invalid("it is not a signed JSON Web Token");
        try {
            var parts = JOSEObject.split(token);
            var content = token.substring(0, token.lastIndexOf('.')).getBytes(US_ASCII);
            return verify(members(parts[0]), content, parts[1], parts[2]);
        } catch (ParseException e) {
            return new Result.Invalid("a part of it is malformed: " + e.getMessage());
        }
    }

    @Override
    public boolean hasKey(String signingKey) {
        return keys.current().stream().anyMatch(key -> key.thumbprint().equals(signingKey));
    }

    /// The header and the claims are read as plain objects. The library's types would refuse a token for the type of
    /// a member that does not matter here, such as a number as `jti`.
    private static Map<String, Object> members(Base64URL part) throws ParseException {
        var members = JSONObjectUtils.parse(part.decodeToString());
        if (members == null) throw new ParseException("it is not a JSON object", 0);
        return members;
    }

    /// Empty if the member is missing, or no text.
    private static String text(Map<String, Object> members, String name) {
        return members.get(name) instanceof String text ? text : "";
    }

    /// The claims are read only if the signature is right.
    private Result verify(Map<String, Object> header, byte[] content, Base64URL claims, Base64URL signature)
            throws ParseException {
        var algorithm = JWSAlgorithm.parse(text(header, "alg"));
        // neither a token without a signature, nor one whose signature needs a shared secret
        if (!JWSAlgorithm.Family.SIGNATURE.contains(algorithm))
            return new Result.Invalid("its algorithm is '%s'".formatted(algorithm));
        if (header.containsKey("crit")) return new Result.Invalid("it has extensions that must be understood");
        var id = text(header, "kid");
        boolean areKeysRecent = keys.areRecent(); // before they are looked at: newer ones may replace them
        var candidates = keys.current().stream()
                .filter(key -> (id.isEmpty() || key.id().equals(id)) && key.fits(algorithm))
                .toList();
        for (var key : candidates) {
            if (!key.verifies(algorithm, content, signature)) continue;
            var result = checkClaims(members(claims));
            return result instanceof Result.Valid valid ? valid.signedBy(key.thumbprint()) : result;
        }
        var reason = candidates.isEmpty()
                ? "the identity provider has no key '%s' for %s".formatted(id, algorithm)
                : "its signature is wrong";
        boolean isKeyKnown = !candidates.isEmpty() && !id.isEmpty();
        if (!isKeyKnown) keys.requestRefresh();
        return isKeyKnown || areKeysRecent ? new Result.Invalid(reason) : new Result.Unknown(reason);
    }

    private Result checkClaims(Map<String, Object> claims) {
        if (!text(claims, "iss").equals(rules.issuer()))
            return new Result.Invalid("its issuer is '%s'".formatted(text(claims, "iss")));
        var audiences = audiences(claims);
        if (!rules.audience().accepts(audiences))
            return new Result.Invalid(
                    claims.containsKey("aud")
                            ? "its audience is " + audiences
                            : "it has no audience; to accept that, replace %s with %s=true"
                                    .formatted(
                                            SaslSettings.TOKEN_AUDIENCE.name(),
                                            SaslSettings.ALLOW_UNVERIFIED_AUDIENCE.name()));
        if (!(claims.get("exp") instanceof Number end)) return new Result.Invalid("it does not expire");
        double expiry = end.doubleValue();
        double nowSeconds = clock.wallMs() / 1000.0;
        double skewSeconds = rules.clockSkew().toSeconds();
        if (nowSeconds >= expiry + skewSeconds) return new Result.Invalid("it has expired");
        if (claims.get("nbf") instanceof Number start && nowSeconds < start.doubleValue() - skewSeconds)
            return new Result.Invalid("it is not valid yet");
        long remainingMs = Math.max(1, (long) ((expiry + skewSeconds - nowSeconds) * 1000));
        return rules.claims().read(claims, Duration.ofMillis(remainingMs));
    }

    /// The claim is one text, or a list.
    private static List<String> audiences(Map<String, Object> claims) {
        if (!(claims.get("aud") instanceof List<?> list)) return List.of(text(claims, "aud"));
        return list.stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }
}
