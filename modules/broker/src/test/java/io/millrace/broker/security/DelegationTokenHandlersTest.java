package io.millrace.broker.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.AccessDecisions;
import io.millrace.request.MemoryLog;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.request.TestRequests;
import io.millrace.request.login.DelegationTokenSecrets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The error codes are those of Kafka 4.4.0.
class DelegationTokenHandlersTest {

    private static final KafkaPrincipal ADA = user("ada");
    private static final KafkaPrincipal BOB = user("bob");
    private static final KafkaPrincipal CLEO = user("cleo");
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final Quorum quorum = MemoryLog.quorum();
    private final Shard shard = TestRequests.shard(quorum.image());
    private final Map<String, String> settings = new HashMap<>();
    private DelegationTokenHandlers handlers = handlers(DelegationTokenSecrets.of(new byte[] {1}));
    private final Map<Uuid, Acl> acls = new HashMap<>();

    DelegationTokenHandlersTest() throws IOException {}

    private DelegationTokenHandlers handlers(DelegationTokenSecrets secrets) {
        return new DelegationTokenHandlers(
                secrets,
                TestRequests.configs(settings),
                quorum,
                new MetadataBarrier(quorum, new Shards(List.of(shard))),
                Uuid::randomUuid);
    }

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    private void allow(KafkaPrincipal user, Operation operation, ResourceType type, String name) {
        var acl = new Acl(ResourcePattern.of(type, name), user.toString(), "*", operation, Permission.ALLOW);
        acls.put(Uuid.randomUuid(), acl);
    }

    private RequestContext context(KafkaPrincipal client, int version) {
        var context = TestRequests.of(version, shard);
        context.connectionState().setPrincipal(client);
        context.limitAccess(
                new AccessDecisions(AccessPolicy.enforcing(new AccessRules(Set.of(), false)), this::imageWithAcls));
        return context;
    }

    private ClusterImage imageWithAcls() {
        var records = new ArrayList<MetadataRecord>();
        acls.forEach((id, acl) -> records.add(new AclAdded(id, acl)));
        return ClusterImage.EMPTY.after(records, 1);
    }

    /// The response, after this node has applied the change.
    private <R extends ApiMessage> R applied(Promise<R> response, int version) {
        shard.applyImage(quorum.image());
        return TestRequests.encoded(response, version);
    }

    private static CreateDelegationTokenRequestData ofOwner(@Nullable KafkaPrincipal owner, String... renewers) {
        return new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType(owner == null ? null : owner.getPrincipalType())
                .setOwnerPrincipalName(owner == null ? null : owner.getName())
                .setRenewers(List.of(renewers).stream()
                        .map(renewer ->
                                new CreatableRenewers().setPrincipalType("User").setPrincipalName(renewer))
                        .toList());
    }

    private CreateDelegationTokenResponseData create(
            KafkaPrincipal client, int version, CreateDelegationTokenRequestData request) {
        return applied(handlers.create(context(client, version), request), version);
    }

    private Errors creationError(KafkaPrincipal client, CreateDelegationTokenRequestData request) {
        return Errors.forCode(create(client, 3, request).errorCode());
    }

    private Errors renewalError(KafkaPrincipal client, byte[] secret) {
        var request = new RenewDelegationTokenRequestData().setHmac(secret);
        return Errors.forCode(
                applied(handlers.renew(context(client, 2), request), 2).errorCode());
    }

    private Errors expiryError(KafkaPrincipal client, byte[] secret) {
        var request = new ExpireDelegationTokenRequestData().setHmac(secret).setExpiryTimePeriodMs(-1);
        return Errors.forCode(
                applied(handlers.expire(context(client, 2), request), 2).errorCode());
    }

    private List<DescribedDelegationToken> describe(KafkaPrincipal client, @Nullable KafkaPrincipal owner) {
        var owners = owner == null
                ? null
                : List.of(new DescribeDelegationTokenOwner()
                        .setPrincipalType("User")
                        .setPrincipalName(owner.getName()));
        var request = new DescribeDelegationTokenRequestData().setOwners(owners);
        var response = applied(handlers.describe(context(client, 3), request), 3);
        assertEquals(Errors.NONE.code(), response.errorCode());
        return response.tokens();
    }

    @Test
    void aTokenIsCreatedAndDescribedInEveryVersion() {
        for (int version = 1; version <= 3; version++) {
            var created = create(ADA, version, ofOwner(null, "cleo"));
            assertEquals(Errors.NONE.code(), created.errorCode());
            assertEquals("ada", created.principalName());
            assertEquals(DAY_MS, created.expiryTimestampMs() - created.issueTimestampMs());
            assertEquals(7 * DAY_MS, created.maxTimestampMs() - created.issueTimestampMs());
            assertEquals(64, created.hmac().length, "as long as in Kafka");

            var request = new DescribeDelegationTokenRequestData().setOwners(null);
            var described = applied(handlers.describe(context(ADA, version), request), version)
                    .tokens()
                    .getLast();
            assertEquals(created.tokenId(), described.tokenId());
            assertArrayEquals(created.hmac(), described.hmac());
            assertEquals("cleo", described.renewers().getFirst().principalName());
            assertEquals(version < 3 ? "" : "ada", described.tokenRequesterPrincipalName());
        }
    }

    @Test
    void ownerAndRenewersMayRenewAndExpireIt() {
        byte[] secret = create(ADA, 3, ofOwner(null, "cleo")).hmac();
        assertEquals(Errors.NONE, renewalError(ADA, secret));
        assertEquals(Errors.NONE, renewalError(CLEO, secret));
        assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, renewalError(BOB, secret));
        assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, expiryError(BOB, secret));
        assertEquals(Errors.NONE, expiryError(CLEO, secret));
        assertEquals(Errors.DELEGATION_TOKEN_NOT_FOUND, renewalError(ADA, secret));
        assertEquals(List.of(), describe(ADA, null));
    }

    @Test
    void anInventedSecretIsNotFound() {
        byte[] secret = create(ADA, 3, ofOwner(null)).hmac();
        secret[63] ^= 1;
        assertEquals(Errors.DELEGATION_TOKEN_NOT_FOUND, renewalError(ADA, secret));
        assertEquals(Errors.DELEGATION_TOKEN_NOT_FOUND, expiryError(ADA, new byte[0]));
    }

    /// KIP-373.
    @Test
    void aTokenForSomebodyElseNeedsTheRight() {
        assertEquals(Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED, creationError(BOB, ofOwner(ADA)));
        allow(BOB, Operation.CREATE_TOKENS, ResourceType.USER, "User:ada");
        var created = create(BOB, 3, ofOwner(ADA));
        assertEquals(Errors.NONE.code(), created.errorCode());
        assertEquals("ada", created.principalName());
        assertEquals("bob", created.tokenRequesterPrincipalName());
        assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, renewalError(BOB, created.hmac()));
    }

    @Test
    void othersSeeATokenOnlyWithARight() {
        var id = create(ADA, 3, ofOwner(null, "cleo")).tokenId();
        assertEquals(1, describe(CLEO, null).size());
        assertEquals(1, describe(CLEO, ADA).size());
        assertEquals(1, describe(ADA, CLEO).size(), "Kafka also finds the tokens that the named user may renew");
        assertEquals(0, describe(CLEO, BOB).size());
        assertEquals(0, describe(BOB, null).size());
        allow(BOB, Operation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id);
        assertEquals(1, describe(BOB, null).size());
        var dora = user("dora");
        allow(dora, Operation.DESCRIBE_TOKENS, ResourceType.USER, "User:ada");
        assertEquals(1, describe(dora, ADA).size());
    }

    @Test
    void onlyUsersCanBeOwnersAndRenewers() {
        var renewer = new CreatableRenewers().setPrincipalType("Group").setPrincipalName("all");
        assertEquals(
                Errors.INVALID_PRINCIPAL_TYPE, creationError(ADA, ofOwner(null).setRenewers(List.of(renewer))));
        allow(ADA, Operation.CREATE_TOKENS, ResourceType.USER, "*");
        assertEquals(Errors.INVALID_PRINCIPAL_TYPE, creationError(ADA, ofOwner(new KafkaPrincipal("Group", "bob"))));
        assertEquals(
                Errors.INVALID_PRINCIPAL_TYPE, creationError(ADA, ofOwner(BOB).setOwnerPrincipalType(null)));
    }

    /// With a token one could otherwise get further ones for ever.
    @Test
    void aClientWithoutALoginOrWithATokenIsRefused() {
        var refused = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        byte[] secret = create(ADA, 3, ofOwner(null)).hmac();
        for (var client : List.of(KafkaPrincipal.ANONYMOUS, new KafkaPrincipal("User", "ada", true))) {
            assertEquals(refused, creationError(client, ofOwner(null)));
            assertEquals(refused, renewalError(client, secret));
            assertEquals(refused, expiryError(client, secret));
            var described = handlers.describe(context(client, 3), new DescribeDelegationTokenRequestData());
            assertEquals(refused.code(), described.value().errorCode());
        }
    }

    @Test
    void withoutAKeyThereAreNoTokens() {
        byte[] secret = create(ADA, 3, ofOwner(null)).hmac();
        handlers = handlers(DelegationTokenSecrets.NONE);
        var disabled = Errors.DELEGATION_TOKEN_AUTH_DISABLED;
        assertEquals(disabled, creationError(ADA, ofOwner(null)));
        assertEquals(disabled, renewalError(ADA, secret));
        assertEquals(disabled, expiryError(ADA, secret));
        var described = handlers.describe(context(ADA, 3), new DescribeDelegationTokenRequestData());
        assertEquals(disabled.code(), described.value().errorCode());
    }

    @Test
    void aTokenLivesAsLongAsTheSettingsSay() {
        settings.putAll(Map.of("delegation.token.expiry.time.ms", "5000", "delegation.token.max.lifetime.ms", "9000"));
        handlers = handlers(DelegationTokenSecrets.of(new byte[] {1}));
        var token = create(ADA, 3, ofOwner(null));
        assertEquals(5_000, token.expiryTimestampMs() - token.issueTimestampMs());
        assertEquals(9_000, token.maxTimestampMs() - token.issueTimestampMs());
    }

    @Test
    void anAdministratorRevokesATokenWithoutLearningItsSecret() {
        byte[] secret = create(ADA, 3, ofOwner(null)).hmac();
        allow(BOB, Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        byte[] handle = describe(BOB, ADA).getFirst().hmac();

        assertEquals(16, handle.length);
        assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, renewalError(BOB, secret));
        assertEquals(Errors.DELEGATION_TOKEN_OWNER_MISMATCH, expiryError(CLEO, handle));
        assertEquals(Errors.NONE, expiryError(BOB, handle));
        assertEquals(List.of(), describe(ADA, null));
    }
}
