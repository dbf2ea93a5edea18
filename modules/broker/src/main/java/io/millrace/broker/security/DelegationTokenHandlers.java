package io.millrace.broker.security;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.DelegationTokenSettings;
import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.RenewDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse.DelegationTokenChanged;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.model.Promise;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.quorum.Quorum;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.request.login.DelegationTokenSecrets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// CreateDelegationToken and DescribeDelegationToken (versions 1 to 3), RenewDelegationToken and
/// ExpireDelegationToken (versions 1 and 2).
///
/// Only clients that have proved who they are with something else than a token may send them. The response to a
/// change is sent when every event loop of this node accepts the token, or refuses it.
public final class DelegationTokenHandlers {

    private static final Logger LOG = LoggerFactory.getLogger(DelegationTokenHandlers.class);

    private static final int FIRST_VERSION_WITH_REQUESTER = 3;
    private static final long NO_TIMESTAMP = -1;

    private final DelegationTokenSecrets secrets;
    private final EffectiveConfig configs;
    private final Quorum quorum;
    private final MetadataBarrier barrier;
    private final Supplier<Uuid> newIds;

    /// The event loops share it.
    private final AtomicBoolean isLevelLogged = new AtomicBoolean();

    /// @param configs has the lifetimes of tokens
    /// @param newIds  generates a new unique id on each call
    public DelegationTokenHandlers(
            DelegationTokenSecrets secrets,
            EffectiveConfig configs,
            Quorum quorum,
            MetadataBarrier barrier,
            Supplier<Uuid> newIds) {
        this.secrets = secrets;
        this.configs = configs;
        this.quorum = quorum;
        this.barrier = barrier;
        this.newIds = newIds;
    }

    public Promise<CreateDelegationTokenResponseData> create(
            RequestContext context, CreateDelegationTokenRequestData request) {
        var client = context.principal();
        var owner = owner(request).orElse(client);
        var refusal = findRefusal(context, request, owner);
        if (refusal != Errors.NONE) return Promise.completed(refusedCreation(context, refusal, owner));
        var renewers = request.renewers().stream()
                .map(renewer -> new KafkaPrincipal(renewer.principalType(), renewer.principalName()).toString())
                .toList();
        long initialMs = setting(context, DelegationTokenSettings.EXPIRY_TIME);
        long maxMs = limited(request.maxLifetimeMs(), setting(context, DelegationTokenSettings.MAX_LIFETIME));
        // the cluster does not learn that a provider has disabled a user, so nobody may prolong the tokens of that user
        if (context.connectionState().isProviderUser() && owner.equals(client)) maxMs = Math.min(maxMs, initialMs);
        var lifetime = new TokenLifetime(maxMs, initialMs);
        boolean isStoredUser = context.connectionState().isStoredUser();
        var command = new CreateDelegationToken(
                secrets.newId(newIds.get()), client.toString(), isStoredUser, owner.toString(), renewers, lifetime);
        return change(
                context,
                withGroups(context, command),
                token -> createdToken(context, owner)
                        .setIssueTimestampMs(token.times().createdMs())
                        .setExpiryTimestampMs(token.times().expiryMs())
                        .setMaxTimestampMs(token.times().maxExpiryMs())
                        .setTokenId(token.id().toString())
                        .setHmac(secrets.secretOf(token.id())),
                code -> refusedCreation(context, code, owner));
    }

    private ControllerCommand withGroups(RequestContext context, CreateDelegationToken command) {
        if (!context.image().level().includes(ClusterLevel.STORED_LOGINS)) return command;
        return new LoginCommand.CreateTokenWithGroups(
                command,
                groupsOf(context, command.owner()),
                context.connectionState().consoleSession());
    }

    /// Only a login shows the groups of a user. A user with a password can log in without groups.
    private List<String> groupsOf(RequestContext context, String owner) {
        if (owner.equals(context.principal().toString()))
            return List.copyOf(context.connectionState().userGroups());
        var image = context.image();
        boolean readsGroups =
                !configs.serverValues(image).get(AccessSettings.GROUPS_CLAIM).isEmpty();
        return readsGroups && !image.accessControl().hasPassword(owner) ? List.of(Client.UNKNOWN_GROUPS) : List.of();
    }

    /// The user for whom the client creates a token; nothing if that is the client.
    private static Optional<KafkaPrincipal> owner(CreateDelegationTokenRequestData request) {
        var name = request.ownerPrincipalName();
        if (name == null || name.isEmpty()) return Optional.empty();
        return Optional.of(new KafkaPrincipal(Objects.requireNonNullElse(request.ownerPrincipalType(), ""), name));
    }

    private long setting(RequestContext context, ConfigKey<Duration> time) {
        return configs.serverValues(context.image()).get(time).toMillis();
    }

    /// The shorter one of two times; the configured one if the client leaves it to the server.
    private static long limited(long requestedMs, long configuredMs) {
        return requestedMs > 0 ? Math.min(requestedMs, configuredMs) : configuredMs;
    }

    /// Why the client may not create this token, in the order of Kafka's checks; NONE if it may.
    private Errors findRefusal(RequestContext context, CreateDelegationTokenRequestData request, KafkaPrincipal owner) {
        if (!mayUseTokens(context) || isRestrictedByGroup(context)) return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        boolean isAllowed = owner.equals(context.principal())
                || context.access().allows(Operation.CREATE_TOKENS, ResourceType.USER, owner.toString());
        if (!isAllowed) return Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
        boolean areUsers = isUser(owner.getPrincipalType())
                && request.renewers().stream()
                        .map(CreatableRenewers::principalType)
                        .allMatch(DelegationTokenHandlers::isUser);
        if (!areUsers) return Errors.INVALID_PRINCIPAL_TYPE;
        return secrets.isEnabled() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
    }

    private static boolean isUser(String principalType) {
        return KafkaPrincipal.USER_TYPE.equals(principalType);
    }

    /// With a token one could otherwise get further ones, and never lose the access.
    private static boolean mayUseTokens(RequestContext context) {
        var client = context.principal();
        return !client.equals(KafkaPrincipal.ANONYMOUS) && !client.tokenAuthenticated();
    }

    /// A token of another owner, or from before [ClusterLevel#STORED_LOGINS], would escape the denials of the
    /// client's groups. So such a client may only list and revoke tokens. Administrators can remove denials.
    private static boolean isRestrictedByGroup(RequestContext context) {
        var acls = context.image().accessControl().acls();
        boolean hasDenial = context.connectionState().userGroups().stream()
                .flatMap(group -> acls.ofUserGroup(group).stream())
                .anyMatch(acl -> !acl.isAllowing());
        return hasDenial && !context.access().allowsInCluster(Operation.ALTER);
    }

    private static CreateDelegationTokenResponseData refusedCreation(
            RequestContext context, Errors code, KafkaPrincipal owner) {
        return createdToken(context, owner)
                .setErrorCode(context.countError(code).code())
                .setIssueTimestampMs(NO_TIMESTAMP)
                .setExpiryTimestampMs(NO_TIMESTAMP)
                .setMaxTimestampMs(NO_TIMESTAMP);
    }

    private static CreateDelegationTokenResponseData createdToken(RequestContext context, KafkaPrincipal owner) {
        var response = new CreateDelegationTokenResponseData()
                .setPrincipalType(owner.getPrincipalType())
                .setPrincipalName(owner.getName());
        if (context.version() >= FIRST_VERSION_WITH_REQUESTER)
            response.setTokenRequesterPrincipalType(context.principal().getPrincipalType())
                    .setTokenRequesterPrincipalName(context.principal().getName());
        return response;
    }

    public Promise<RenewDelegationTokenResponseData> renew(
            RequestContext context, RenewDelegationTokenRequestData request) {
        return changeExpiry(
                context,
                request.hmac(),
                /* isRevocation= */ false,
                (id, client) -> new RenewDelegationToken(
                        id,
                        client,
                        limited(request.renewPeriodMs(), setting(context, DelegationTokenSettings.EXPIRY_TIME))),
                (code, expiryMs) -> new RenewDelegationTokenResponseData()
                        .setErrorCode(code.code())
                        .setExpiryTimestampMs(expiryMs));
    }

    public Promise<ExpireDelegationTokenResponseData> expire(
            RequestContext context, ExpireDelegationTokenRequestData request) {
        boolean isRevocation = request.expiryTimePeriodMs() <= 0;
        return changeExpiry(
                context,
                request.hmac(),
                isRevocation,
                (id, client) -> new ExpireDelegationToken(
                        id, isRevocation ? revoker(context, id) : client, request.expiryTimePeriodMs()),
                (code, expiryMs) -> new ExpireDelegationTokenResponseData()
                        .setErrorCode(code.code())
                        .setExpiryTimestampMs(expiryMs));
    }

    /// An administrator revokes a token in the name of its owner.
    private static String revoker(RequestContext context, Uuid id) {
        var token = context.image().accessControl().delegationTokens().get(id);
        return token != null && context.access().allowsInCluster(Operation.ALTER)
                ? token.owner()
                : context.principal().toString();
    }

    /// @param command  the command for the token with this id, by this client
    /// @param response from an error code and the time at which the token expires
    private <R> Promise<R> changeExpiry(
            RequestContext context,
            byte[] secret,
            boolean isRevocation,
            BiFunction<Uuid, String, ControllerCommand> command,
            BiFunction<Errors, Long, R> response) {
        Function<Errors, R> refused = code -> response.apply(context.countError(code), NO_TIMESTAMP);
        var refusal = findRefusal(context);
        if (refusal != Errors.NONE) return Promise.completed(refused.apply(refusal));
        if (!isRevocation && isRestrictedByGroup(context))
            return Promise.completed(refused.apply(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
        var id = isRevocation ? secrets.findToRevoke(secret) : secrets.find(secret);
        if (id.isEmpty()) return Promise.completed(refused.apply(Errors.DELEGATION_TOKEN_NOT_FOUND));
        return change(
                context,
                command.apply(id.get(), context.principal().toString()),
                token -> response.apply(Errors.NONE, token.times().expiryMs()),
                refused);
    }

    /// Why the client may not use requests about tokens; NONE if it may.
    private Errors findRefusal(RequestContext context) {
        if (!mayUseTokens(context)) return Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
        return secrets.isEnabled() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
    }

    private <R> Promise<R> change(
            RequestContext context,
            ControllerCommand command,
            Function<DelegationToken, R> response,
            Function<Errors, R> refusal) {
        return quorum.submit(command, context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> switch (result) {
                    case DelegationTokenChanged(var token) -> response.apply(token);
                    case Refused refused -> refusal.apply(logged(refused));
                    default -> throw new IllegalStateException("unexpected response of the controller: " + result);
                });
    }

    /// The responses have no field for a message, and this error does not say what to do. Logged once.
    private Errors logged(Refused refused) {
        if (refused.code() == Errors.UNSUPPORTED_VERSION && isLevelLogged.compareAndSet(false, true))
            LOG.warn("a client cannot use delegation tokens: {}", refused.message());
        return refused.code();
    }

    public Promise<DescribeDelegationTokenResponseData> describe(
            RequestContext context, DescribeDelegationTokenRequestData request) {
        var response = new DescribeDelegationTokenResponseData();
        var refusal = findRefusal(context);
        if (refusal != Errors.NONE)
            return Promise.completed(
                    response.setErrorCode(context.countError(refusal).code()));
        // as in Kafka, these can also have created the tokens, or be allowed to renew them
        var owners = request.owners() == null
                ? null
                : request.owners().stream()
                        .map(owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()).toString())
                        .collect(Collectors.toSet());
        return Promise.completed(response.setTokens(context.image()
                .accessControl()
                .tokens()
                .oldestFirst()
                .filter(token -> owners == null || token.principals().stream().anyMatch(owners::contains))
                .filter(token -> maySee(context, token) || context.access().allowsInCluster(Operation.ALTER))
                .map(token -> describe(context, token))
                .toList()));
    }

    private static boolean maySee(RequestContext context, DelegationToken token) {
        return token.principals().contains(context.principal().toString())
                || context.access()
                        .allows(
                                Operation.DESCRIBE,
                                ResourceType.DELEGATION_TOKEN,
                                token.id().toString())
                || context.access().allows(Operation.DESCRIBE_TOKENS, ResourceType.USER, token.owner());
    }

    private DescribedDelegationToken describe(RequestContext context, DelegationToken token) {
        boolean showsSecret = maySee(context, token) && !isRestrictedByGroup(context);
        var described = new DescribedDelegationToken()
                .setPrincipalType(typeOf(token.owner()))
                .setPrincipalName(nameOf(token.owner()))
                .setIssueTimestamp(token.times().createdMs())
                .setExpiryTimestamp(token.times().expiryMs())
                .setMaxTimestamp(token.times().maxExpiryMs())
                .setTokenId(token.id().toString())
                .setHmac(showsSecret ? secrets.secretOf(token.id()) : DelegationTokenSecrets.handleOf(token.id()))
                .setRenewers(token.renewers().stream()
                        .map(renewer -> new DescribedDelegationTokenRenewer()
                                .setPrincipalType(typeOf(renewer))
                                .setPrincipalName(nameOf(renewer)))
                        .toList());
        if (context.version() >= FIRST_VERSION_WITH_REQUESTER)
            described
                    .setTokenRequesterPrincipalType(typeOf(token.requester()))
                    .setTokenRequesterPrincipalName(nameOf(token.requester()));
        return described;
    }

    /// `User` of `User:ann`.
    private static String typeOf(String principal) {
        return principal.substring(0, principal.indexOf(':'));
    }

    private static String nameOf(String principal) {
        return principal.substring(principal.indexOf(':') + 1);
    }
}
