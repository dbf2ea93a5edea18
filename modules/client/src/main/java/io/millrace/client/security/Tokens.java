package io.millrace.client.security;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Creates, renews and revokes the delegation tokens of a user.
public final class Tokens {

    /// Asks for the cluster's default time, or for a revocation at once.
    private static final long NO_TIME = -1;

    /// @param secret      in base64, as Kafka's tools print it
    /// @param maxExpiryMs up to when it can be renewed
    /// @param renewers    the principals that may renew and revoke it, with that of the owner
    public record Token(
            String id, String owner, String secret, long expiryMs, long maxExpiryMs, List<String> renewers) {

        /// A user who may only revoke the token gets its id instead.
        private boolean hasSecret() {
            return hmac().length > 2 * Long.BYTES;
        }

        private byte[] hmac() {
            return Base64.getDecoder().decode(secret);
        }

        @Override
        public String toString() {
            return "token %s of %s".formatted(id, owner);
        }
    }

    /// Moves the expiry of a token as far as the cluster allows.
    public record Renew(Token token) implements Step {

        @Override
        public String description() {
            return "renew " + token;
        }

        /// For a dry run. A real run leaves the refusal to the cluster, which writes it to the audit log.
        public void requirePossible(String user, long nowMs) throws ClientException {
            if (token.expiryMs() < nowMs) check(Errors.DELEGATION_TOKEN_EXPIRED.code());
            if (!token.renewers().contains(user)) check(Errors.DELEGATION_TOKEN_OWNER_MISMATCH.code());
            if (!token.hasSecret()) check(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code());
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request =
                    new RenewDelegationTokenRequestData().setHmac(token.hmac()).setRenewPeriodMs(NO_TIME);
            check(kafka.send(Call.of(request)).errorCode());
        }
    }

    /// Ends a token, and the logins with it.
    ///
    /// @param user the principal that asks for it
    public record Revoke(Token token, String user) implements Step {

        @Override
        public List<Permission> permissions() {
            return token.renewers().contains(user) ? List.of() : Acls.ALTER_CLUSTER;
        }

        @Override
        public String description() {
            return "revoke " + token;
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request =
                    new ExpireDelegationTokenRequestData().setHmac(token.hmac()).setExpiryTimePeriodMs(NO_TIME);
            check(kafka.send(Call.of(request)).errorCode());
        }
    }

    private Tokens() {}

    /// @param lifetimeMs for how long it can be renewed; 0 for the limit of the cluster
    public static Token create(RequestSender kafka, long lifetimeMs) throws IOException, InterruptedException {
        var token = kafka.send(Call.of(new CreateDelegationTokenRequestData().setMaxLifetimeMs(lifetimeMs)));
        check(token.errorCode());
        var secret = Base64.getEncoder().encodeToString(token.hmac());
        return new Token(
                token.tokenId(),
                token.principalName(),
                secret,
                token.expiryTimestampMs(),
                token.maxTimestampMs(),
                List.of(kafka.user()));
    }

    /// The tokens that the user may see.
    public static List<Token> list(RequestSender kafka) throws IOException, InterruptedException {
        var response = kafka.send(Call.of(new DescribeDelegationTokenRequestData().setOwners(null)));
        check(response.errorCode());
        return response.tokens().stream()
                .map(token -> new Token(
                        token.tokenId(),
                        token.principalName(),
                        Base64.getEncoder().encodeToString(token.hmac()),
                        token.expiryTimestamp(),
                        token.maxTimestamp(),
                        renewersOf(token)))
                .toList();
    }

    private static List<String> renewersOf(DescribedDelegationToken token) {
        var renewers =
                token.renewers().stream().map(renewer -> renewer.principalType() + ":" + renewer.principalName());
        return Stream.concat(Stream.of(token.principalType() + ":" + token.principalName()), renewers)
                .toList();
    }

    /// @throws ClientException if the user sees no token with this id
    public static Token require(RequestSender kafka, String id) throws IOException, InterruptedException {
        for (var token : list(kafka)) if (token.id().equals(id)) return token;
        throw ClientException.refused(
                Errors.DELEGATION_TOKEN_NOT_FOUND, Optional.of("it does not exist"), "token " + id);
    }

    private static void check(short errorCode) throws ClientException {
        var code = Errors.forCode(errorCode);
        if (code == Errors.NONE) return;
        var reason = code == Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
                ? "a client without a login, with such a token, or in a group with a deny ACL cannot manage them"
                : code.message();
        throw ClientException.refused(code, Optional.of(reason), "delegation tokens");
    }
}
