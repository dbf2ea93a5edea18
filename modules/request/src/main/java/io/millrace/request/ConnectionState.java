package io.millrace.request;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.request.activity.ConnectedClient;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.quota.ClientQuotas;
import io.millrace.rpc.PeerConnection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The broker's state of one client connection: who the client is, cleanup actions that run when it closes, and a
/// limiter for its log lookups. Belongs to the connection's loop.
public final class ConnectionState {

    private static final int MAX_CONCURRENT_LOOKUPS = 2;

    /// Quotas are looked up again for a connection that uses more client ids, such as one of a proxy.
    private static final int MAX_CLIENT_IDS = 16;

    private static final Promise<Boolean> ADMITTED = Promise.completed(true);

    /// Is notified when a quota throttles the client.
    public interface PauseListener {
        void onPaused(long pauseNs);
    }

    private final Set<Runnable> cleanups = new LinkedHashSet<>();
    private final Set<PauseListener> pauseListeners = new LinkedHashSet<>();
    private @Nullable ConcurrencyLimiter lookupLimiter;
    private @Nullable OutsideCommits outsideCommits;
    private @Nullable SaslLogin login;
    private KafkaPrincipal principal = KafkaPrincipal.ANONYMOUS;
    private Set<String> userGroups = Set.of();

    /// By client id.
    private final Map<String, ClientQuotas> quotas = new HashMap<>();

    private @Nullable Access access;
    private boolean isNode;
    private final Set<TopicPartition> stalePositions = new HashSet<>();
    private final KnownPositions positions = new KnownPositions();
    private final ConnectedClient client = new ConnectedClient();

    /// Completes when the latest request that had to wait for memory has started, or with false if it was dropped.
    private Promise<Boolean> lastAdmission = ADMITTED;

    /// The state attached to `connection`; created at the first call.
    public static ConnectionState of(Connection connection) {
        if (connection.attachment() instanceof ConnectionState existing) return existing;
        var state = new ConnectionState();
        connection.attach(state);
        return state;
    }

    /// Runs `cleanup` when the connection closes, unless [#removeCleanup] removes it before.
    public void addCleanup(Runnable cleanup) {
        cleanups.add(cleanup);
    }

    public void removeCleanup(Runnable cleanup) {
        cleanups.remove(cleanup);
    }

    public void addPauseListener(PauseListener listener) {
        pauseListeners.add(listener);
    }

    public void removePauseListener(PauseListener listener) {
        pauseListeners.remove(listener);
    }

    /// The client has to pause for so long from now on, because it is above a quota.
    public void onPaused(long pauseNs) {
        pauseListeners.forEach(listener -> listener.onPaused(pauseNs));
    }

    /// What the next request has to wait for, so that it overtakes no request that waits for memory.
    public Promise<Boolean> lastAdmission() {
        return lastAdmission;
    }

    public void setLastAdmission(Promise<Boolean> admission) {
        lastAdmission = admission;
    }

    /// Who the client is: the user that has logged in, or the name in its certificate. `User:ANONYMOUS` for a
    /// client without either.
    public KafkaPrincipal principal() {
        return principal;
    }

    public void setPrincipal(KafkaPrincipal principal) {
        this.principal = principal;
        access = null;
    }

    /// The groups in the token of the client's latest login, such as `Group:finance`.
    public Set<String> userGroups() {
        return userGroups;
    }

    /// Replaces the groups. A client that logs in again may have other groups than before.
    public void setUserGroups(Set<String> groups) {
        if (groups.equals(userGroups)) return;
        userGroups = groups;
        access = null;
        client.setUserGroups(groups);
    }

    /// Whether the client is a node of this cluster: it has no quotas, and what it does is not that of a user.
    public static boolean isNode(Connection connection) {
        return connection instanceof PeerConnection || of(connection).isNode;
    }

    /// The client is a node of this cluster.
    public void setNode() {
        isNode = true;
    }

    /// What the client may do; created when it is needed first, and anew for another principal.
    Access access(Supplier<Access> newAccess) {
        if (access == null) access = newAccess.get();
        return access;
    }

    /// What the client has committed for groups of which it is no member.
    public OutsideCommits outsideCommits() {
        if (outsideCommits == null) outsideCommits = new OutsideCommits();
        return outsideCommits;
    }

    /// On a listener with SASL.
    public SaslLogin login() {
        if (login == null) throw new IllegalStateException("this listener has no logins");
        return login;
    }

    /// Whether the client has to log in before it can send requests.
    public boolean awaitsLogin() {
        return login != null && !login.hasUser();
    }

    /// Whether the client has logged in as a user with a password in the metadata.
    public boolean isStoredUser() {
        return login != null && login.isStoredUser();
    }

    /// Whether the client has logged in through an identity provider.
    public boolean isProviderUser() {
        return login != null && login.isProviderUser();
    }

    /// The console session with which the client has logged in, if any.
    public @Nullable Uuid consoleSession() {
        return login == null ? null : login.consoleSession();
    }

    /// See [SaslLogin#reuseRefusal]; empty on a listener without logins.
    public String loginReuseRefusal(long nowNs, AccessControlImage current) {
        return login == null ? "" : login.reuseRefusal(nowNs, current);
    }

    public void setLogin(SaslLogin login) {
        this.login = login;
    }

    /// The quotas that apply to requests of this user and client id.
    ///
    /// @param all the quotas of the cluster
    public ClientQuotas quotas(Map<QuotaEntity, Map<String, Double>> all, String user, String clientId) {
        var known = quotas.get(clientId);
        if (known != null && known.isFor(all, user)) return known;
        if (quotas.size() >= MAX_CLIENT_IDS) quotas.clear();
        var current = new ClientQuotas(all, user, clientId);
        quotas.put(clientId, current);
        return current;
    }

    /// Limits this client's concurrent log lookups, so that one client cannot occupy all file threads.
    public ConcurrencyLimiter lookupLimiter() {
        if (lookupLimiter == null) {
            lookupLimiter = new ConcurrencyLimiter(MAX_CONCURRENT_LOOKUPS);
            addCleanup(lookupLimiter::close);
        }
        return lookupLimiter;
    }

    /// The partitions that the client has fetched at a position in a deleted topic.
    public Set<TopicPartition> stalePositions() {
        return stalePositions;
    }

    /// Where the groups of this connection are.
    public KnownPositions positions() {
        return positions;
    }

    /// What is recorded about the client.
    public ConnectedClient client() {
        return client;
    }

    public void onClosed() {
        client.disconnect();
        var all = List.copyOf(cleanups);
        cleanups.clear();
        all.forEach(Runnable::run);
    }
}
