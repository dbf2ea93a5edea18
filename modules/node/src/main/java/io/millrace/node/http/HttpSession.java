package io.millrace.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.InProcessConnection;
import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.TextTooLongException;
import io.millrace.client.UnansweredException;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.server.ClientWatch;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.Requester;
import io.millrace.model.access.Operation;
import io.millrace.net.FrameHandler;
import io.millrace.node.cluster.ResponseWait;
import io.millrace.rpc.KafkaFrames;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.UserRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The session of one client of the HTTP port. Requests for this node go to its connection; others go to their
/// nodes with the name and the groups of the user, whose rights are checked there.
final class HttpSession implements KafkaSession, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpSession.class);

    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);
    private static final long CHECK_INTERVAL_NS = Duration.ofSeconds(1).toNanos();
    private static final int SIZE_BYTES = Integer.BYTES;

    /// Sends requests of users to other nodes.
    @FunctionalInterface
    interface UserRequests {
        CompletableFuture<RpcResult> send(int node, UserRequest request, Duration timeout);
    }

    /// The cluster as all sessions see it.
    ///
    /// @param listener the listener whose addresses responses name
    /// @param requests to other nodes; one that takes long delays no other
    /// @param polls    the same for requests that wait on purpose, which could otherwise take all connections
    /// @param lacksPeers see [KafkaSession#lacksPeers]
    /// @param clock    tells when a session was used
    record Cluster(
            int nodeId,
            String listener,
            Supplier<ClusterImage> image,
            UserRequests requests,
            UserRequests polls,
            BooleanSupplier lacksPeers,
            Clock clock) {}

    /// The permissions that the cluster has confirmed within a second, so that few requests have to ask.
    private record Granted(ClusterImage image, long sinceNs, Set<Permission> permissions) {}

    private record User(KafkaPrincipal principal, Set<String> groups) {}

    /// Shared by the threads of the session's requests.
    private volatile @Nullable Granted granted;

    private final InProcessConnection connection;
    private final FrameHandler withoutLogin;
    private final Cluster cluster;
    private final BooleanSupplier isSameUser;
    private volatile boolean isClosed;

    /// Null until the thread of a request asks for it.
    private volatile @Nullable CompletableFuture<User> loggedInUser;

    /// For how long after `openedNs` the login is valid at least. Written before other threads get the session.
    private long lifetimeNs = Long.MAX_VALUE;

    private final long openedNs;

    /// When the connection was last found usable.
    private volatile long checkedNs;

    /// The index of the metadata at that time, which has the users and the settings; -1 before the first check.
    /// Shared by the threads of the requests.
    private volatile long checkedIndex = -1;

    /// Written by the threads that use the session, and read by the one that closes idle sessions.
    private volatile long lastUseNs;

    /// @param withoutLogin handles the requests of clients that need no login
    HttpSession(InProcessConnection connection, FrameHandler withoutLogin, Cluster cluster) {
        this(connection, withoutLogin, cluster, () -> true);
    }

    /// For a user that the connection has been given without a login.
    ///
    /// @param isSameUser whether a new session of the client would get that user too
    HttpSession(
            InProcessConnection connection, FrameHandler withoutLogin, Cluster cluster, BooleanSupplier isSameUser) {
        this.isSameUser = isSameUser;
        this.withoutLogin = withoutLogin;
        this.connection = connection;
        this.cluster = cluster;
        this.lastUseNs = cluster.clock().monotonicNs();
        this.checkedNs = lastUseNs;
        this.openedNs = lastUseNs;
    }

    /// Logs in with a mechanism that has one message.
    void login(String mechanism, byte[] message) throws Problem, InterruptedException {
        try {
            var handshake =
                    exchange(nodeId(), Call.of(new SaslHandshakeRequestData().setMechanism(mechanism)), LOGIN_TIMEOUT);
            if (handshake.errorCode() != Errors.NONE.code())
                throw HttpSessions.unauthorized("this node accepts only " + handshake.mechanisms());
            var response =
                    exchange(nodeId(), Call.of(new SaslAuthenticateRequestData().setAuthBytes(message)), LOGIN_TIMEOUT);
            // a refused token has an error in its content only, and the client would confirm that
            if (response.errorCode() != Errors.NONE.code() || response.authBytes().length > 0)
                throw HttpSessions.unauthorized(
                        response.authBytes().length > 0
                                ? "the token was refused; the log of the node says why"
                                : String.valueOf(response.errorMessage()));
            if (response.sessionLifetimeMs() > 0)
                lifetimeNs = TimeUnit.MILLISECONDS.toNanos(response.sessionLifetimeMs());
        } catch (UnansweredException e) {
            throw Problem.of(
                    503, "not available now", "the login could not be checked: " + e.getMessage(), "retry later");
        }
        requireLevelForGroups();
    }

    /// Without its groups, a request to an older node would escape their denials.
    private void requireLevelForGroups() throws Problem, InterruptedException {
        if (image().level().includes(ClusterLevel.USER_GROUPS) || userGroups().isEmpty()) return;
        close();
        throw Problem.of(
                503,
                "upgrade not finished",
                "the token has groups, which not all nodes may know yet",
                "upgrade all nodes, and then run: millrace cluster upgrade");
    }

    /// When a request was last sent, or was still waiting.
    long lastUseNs() {
        return lastUseNs;
    }

    /// Whether the client need not log in again. The connection is asked after each change of the metadata, so that
    /// a change applies to the next request. It is also asked once a second, for time, keys and mapping rules.
    boolean isUsable(long nowNs) throws InterruptedException {
        var image = image();
        boolean isRecent = nowNs - checkedNs < CHECK_INTERVAL_NS && nowNs - openedNs < lifetimeNs;
        if (isClosed || (isRecent && image.index() == checkedIndex)) return !isClosed;
        try {
            var usable = connection.isUsable(nowNs, image.accessControl());
            if (!usable.get(LOGIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) || !isSameUser.getAsBoolean())
                isClosed = true;
            checkedNs = nowNs;
            checkedIndex = image.index();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a session cannot be checked: the client logs in again", e);
            isClosed = true;
        }
        return !isClosed;
    }

    @Override
    public boolean isOpen() throws InterruptedException {
        long nowNs = cluster.clock().monotonicNs();
        lastUseNs = nowNs;
        return isUsable(nowNs);
    }

    @Override
    public RequestSender forLeaving() {
        return new RequestSender() {
            @Override
            public int nodeId() {
                return cluster.nodeId();
            }

            @Override
            public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
                    throws UnansweredException, InterruptedException {
                var user = awaitUser();
                var client = new InProcessConnection.Client(connection.remoteAddress(), "", cluster.listener());
                try (var other = InProcessConnection.ofUser(
                        withoutLogin, connection.loop(), client, user.principal(), user.groups())) {
                    return new HttpSession(other, withoutLogin, cluster).exchange(node, call, timeout);
                }
            }
        };
    }

    @Override
    public int nodeId() {
        return cluster.nodeId();
    }

    @Override
    public boolean lacksPeers() {
        return cluster.lacksPeers().getAsBoolean();
    }

    @Override
    public String user() throws InterruptedException {
        return awaitUser().principal().toString();
    }

    @Override
    public Set<String> userGroups() throws InterruptedException {
        return awaitUser().groups();
    }

    private User awaitUser() throws InterruptedException {
        try {
            return loggedInUser().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The event loop is asked only once: nobody asks before the login, and there is no second login.
    private CompletableFuture<User> loggedInUser() {
        var known = loggedInUser;
        if (known != null) return known;
        var asked = new CompletableFuture<User>();
        connection.loop().execute(() -> asked.complete(new User(connection.principal(), connection.userGroups())));
        loggedInUser = asked;
        return asked;
    }

    @Override
    public InetAddress address() {
        return connection.remoteAddress().getAddress();
    }

    @Override
    public boolean allows(Operation operation, String topic) throws IOException, InterruptedException {
        var permission = Permission.onTopic(operation, topic);
        var image = image();
        long nowNs = cluster.clock().monotonicNs();
        var known = granted;
        if (known == null || nowNs - known.sinceNs() >= CHECK_INTERVAL_NS || !image.hasSameRights(known.image())) {
            known = new Granted(image, nowNs, ConcurrentHashMap.newKeySet());
            granted = known;
        }
        if (known.permissions().contains(permission)) return true;
        if (!PermissionCheck.missing(this, List.of(permission)).isEmpty()) return false;
        known.permissions().add(permission);
        return true;
    }

    @Override
    public ClusterImage image() {
        return cluster.image().get();
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        if (!isOpen()) throw new UnansweredException("the session was closed");
        var requester = ClientWatch.requester();
        if (requester.hasGivenUp())
            throw new UnansweredException("the client has left while this node was interrupted");
        return exchange(node, call, timeout, requester);
    }

    private <R extends ApiMessage> R exchange(int node, Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        return exchange(node, call, timeout, Requester.NODE);
    }

    private <R extends ApiMessage> R exchange(int node, Call<R> call, Duration timeout, Requester requester)
            throws UnansweredException, InterruptedException {
        var frame = encode(call.api(), call.version(), call.request());
        boolean isPoll = call.request() instanceof ShareFetchRequestData fetch && fetch.maxWaitMs() > 0;
        var requests = isPoll ? cluster.polls() : cluster.requests();
        var sent =
                node == cluster.nodeId() ? connection.send(frame, requester) : forward(requests, node, frame, timeout);
        var response = await(node, sent, timeout);
        // the defaults of this response mean that the login has succeeded
        if (!response.hasRemaining() && call.api() == ApiKeys.SASL_AUTHENTICATE)
            throw new UnansweredException("the log of the node says why");
        return call.responseType()
                .cast(
                        response.hasRemaining()
                                ? KafkaFrames.decodeResponse(call.api(), (short) call.version(), response)
                                : call.api().messageType.newResponse());
    }

    private static ByteBuffer encode(ApiKeys api, int version, ApiMessage request) {
        try {
            return KafkaFrames.encodeRequest(api, (short) version, CLIENT_ID, request)
                    .position(SIZE_BYTES)
                    .slice();
        } catch (RuntimeException e) {
            throw TextTooLongException.ifCauseOf(e);
        }
    }

    private CompletableFuture<ByteBuffer> forward(UserRequests requests, int node, ByteBuffer frame, Duration timeout) {
        return loggedInUser().thenCompose(user -> {
            var request = new UserRequest(
                    user.principal().getPrincipalType(),
                    user.principal().getName(),
                    user.groups(),
                    connection.remoteAddress().getAddress(),
                    cluster.listener(),
                    frame);
            return requests.send(node, request, timeout).thenCompose(result -> contentOf(node, result));
        });
    }

    private static CompletableFuture<ByteBuffer> contentOf(int node, RpcResult result) {
        return switch (result) {
            case RpcResult.Failed failed ->
                CompletableFuture.failedFuture(new UnansweredException("node %d: %s".formatted(node, failed.reason())));
            case RpcResult.Response answered -> {
                var body = answered.body();
                boolean isSuccess = body.get() == 1;
                yield isSuccess
                        ? CompletableFuture.completedFuture(body.slice())
                        : CompletableFuture.failedFuture(
                                new UnansweredException("node %d: %s".formatted(node, UTF_8.decode(body))));
            }
        };
    }

    private ByteBuffer await(int node, CompletableFuture<ByteBuffer> response, Duration timeout)
            throws UnansweredException, InterruptedException {
        try {
            return new ResponseWait(cluster.nodeId(), cluster.image()).await(node, response, timeout);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnansweredException unanswered) throw unanswered;
            isClosed = true; // the connection has closed: the next request logs in again
            throw new UnansweredException(
                    String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        }
    }

    @Override
    public void close() {
        isClosed = true;
        connection.close();
    }
}
