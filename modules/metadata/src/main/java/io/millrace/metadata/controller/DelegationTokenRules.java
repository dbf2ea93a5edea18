package io.millrace.metadata.controller;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.RenewDelegationToken;
import io.millrace.metadata.command.ControllerResponse.DelegationTokenChanged;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of delegation tokens, with the error codes of Kafka. Whether the client may create a token for
/// somebody else is checked before.
final class DelegationTokenRules {

    /// Every node has all tokens in memory, and any user may create some.
    private static final int MAX_TOKENS = 20_000;

    private static final int MAX_TOKENS_OF_REQUESTER = 2_000;

    /// The length of the owner and the renewers of a token together.
    private static final int MAX_NAME_CHARS = 2_000;

    /// The rest is deleted at the next check, so that no entry of the metadata log becomes too long.
    private static final int MAX_DELETED = 10_000;

    private DelegationTokenRules() {}

    static ControllerResult create(ClusterImage image, CreateDelegationToken command, List<String> groups, long nowMs) {
        if (!image.level().includes(ClusterLevel.MULTI_TENANCY)) return refusedByLevel();
        var tokens = image.accessControl().delegationTokens();
        var existing = tokens.get(command.id());
        // the command may arrive twice
        if (existing != null) return ControllerResult.responseOnly(new DelegationTokenChanged(existing));
        if (command.isStoredUser() && !image.accessControl().hasPassword(command.client()))
            return refused(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, command.client() + " was deleted.");
        int nameChars = command.owner().length()
                + command.renewers().stream().mapToInt(String::length).sum();
        if (nameChars > MAX_NAME_CHARS)
            return refused(Errors.POLICY_VIOLATION, "The names of the owner and the renewers are too long.");
        if (tokens.size() >= MAX_TOKENS)
            return refused(
                    Errors.POLICY_VIOLATION, "The cluster already has %d delegation tokens.".formatted(MAX_TOKENS));
        if (image.accessControl().tokens().countRequestedBy(command.client()) >= MAX_TOKENS_OF_REQUESTER)
            return refused(
                    Errors.POLICY_VIOLATION,
                    "%s already has %d delegation tokens.".formatted(command.client(), MAX_TOKENS_OF_REQUESTER));
        long maxExpiryMs = sum(nowMs, command.lifetime().maxMs());
        long expiryMs = Math.min(maxExpiryMs, sum(nowMs, command.lifetime().initialMs()));
        var times = new DelegationToken.Times(nowMs, expiryMs, maxExpiryMs);
        return changed(new DelegationToken(command.id(), command.owner(), command.client(), command.renewers(), times)
                .withGroups(groups));
    }

    static ControllerResult renew(ClusterImage image, RenewDelegationToken command, long nowMs) {
        if (!image.level().includes(ClusterLevel.MULTI_TENANCY)) return refusedByLevel();
        var token = image.accessControl().delegationTokens().get(command.id());
        if (token == null) return notFound();
        if (token.isExpired(nowMs)) return expired();
        if (!token.isRenewableBy(command.client())) return notAllowed(command.client());
        return changed(token.withExpiry(Math.min(token.times().maxExpiryMs(), sum(nowMs, command.periodMs()))));
    }

    /// A token that has expired can still be deleted.
    static ControllerResult expire(ClusterImage image, ExpireDelegationToken command, long nowMs) {
        if (!image.level().includes(ClusterLevel.MULTI_TENANCY)) return refusedByLevel();
        var token = image.accessControl().delegationTokens().get(command.id());
        if (token == null) return notFound();
        if (!token.isRenewableBy(command.client())) return notAllowed(command.client());
        if (command.periodMs() < 0)
            return new ControllerResult(
                    List.of(new DelegationTokenRemoved(token.id())),
                    new DelegationTokenChanged(token.withExpiry(nowMs)));
        if (token.isExpired(nowMs)) return expired();
        return changed(token.withExpiry(Math.min(token.times().maxExpiryMs(), sum(nowMs, command.periodMs()))));
    }

    static ControllerResult deleteExpired(ClusterImage image, long nowMs) {
        var records = image.accessControl().delegationTokens().values().stream()
                .filter(token -> token.isExpired(nowMs))
                .limit(MAX_DELETED)
                .<MetadataRecord>map(token -> new DelegationTokenRemoved(token.id()))
                .toList();
        return new ControllerResult(records, new Done());
    }

    /// Deletes the tokens of deleted users, and those that they have created for others: they may know the
    /// secrets.
    ///
    /// @param principals of the deleted users
    static List<MetadataRecord> revoke(ClusterImage image, Set<String> principals) {
        var tokens = image.accessControl().tokens();
        return principals.stream()
                .flatMap(user -> Stream.concat(tokens.ownedBy(user).stream(), tokens.requestedBy(user).stream()))
                .distinct()
                .<MetadataRecord>map(token -> new DelegationTokenRemoved(token.id()))
                .toList();
    }

    private static ControllerResult changed(DelegationToken token) {
        return new ControllerResult(List.of(new DelegationTokenSet(token)), new DelegationTokenChanged(token));
    }

    /// A time that is too far away counts as the last one.
    private static long sum(long nowMs, long periodMs) {
        return periodMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + periodMs;
    }

    private static ControllerResult notFound() {
        return refused(Errors.DELEGATION_TOKEN_NOT_FOUND, "There is no such delegation token.");
    }

    private static ControllerResult expired() {
        return refused(Errors.DELEGATION_TOKEN_EXPIRED, "The delegation token has expired.");
    }

    private static ControllerResult notAllowed(String client) {
        return refused(
                Errors.DELEGATION_TOKEN_OWNER_MISMATCH,
                "%s is neither the owner nor a renewer of the delegation token.".formatted(client));
    }

    private static ControllerResult refusedByLevel() {
        return refused(
                Errors.UNSUPPORTED_VERSION,
                "There are no delegation tokens until the upgrade of the cluster is complete: when all nodes run the"
                        + " new release, type `millrace cluster upgrade`.");
    }

    private static ControllerResult refused(Errors code, String message) {
        return ControllerResult.refused(code, message);
    }
}
