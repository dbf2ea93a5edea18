package io.millrace.broker.split;

import io.millrace.metadata.image.Topic;
import io.millrace.model.Clock;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.net.Connection;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The connections of one event loop that use topics, and have to learn when these grow.
final class TopicUsers {

    /// At this limit the oldest client is forgotten.
    private static final int MAX_CLIENTS = 256;

    /// Clients wait longer and longer before they connect again, if connections end more often than this.
    private static final long REMINDER_INTERVAL_NS = Duration.ofSeconds(30).toNanos();

    private final Clock clock;
    private final Map<Connection, TopicUser> byConnection = new LinkedHashMap<>();

    /// HTTP clients and bridges, which have no connection of their own.
    private final SequencedMap<ClientIdentity, TopicUser> relayed = new LinkedHashMap<>();

    private final SequencedMap<ClientIdentity, Long> remindedNs = new LinkedHashMap<>();

    TopicUsers(Clock clock) {
        this.clock = clock;
    }

    static boolean hasOwnConnection(RequestContext context) {
        return context.connection().id() >= 0 && !ConnectionState.isNode(context.connection());
    }

    TopicUser of(RequestContext context) {
        var connection = context.connection();
        var user = byConnection.get(connection);
        if (user != null) return user;
        if (!hasOwnConnection(context)) {
            if (relayed.size() > MAX_CLIENTS) relayed.pollFirstEntry();
            return relayed.computeIfAbsent(identity(context), client -> new TopicUser(client, clock.monotonicNs()));
        }
        user = new TopicUser(identity(context), clock.monotonicNs());
        byConnection.put(connection, user);
        context.connectionState().addCleanup(() -> byConnection.remove(connection));
        context.connectionState().addCleanup(user::onClosed);
        return user;
    }

    /// Closes the connections that use a topic, so that their clients ask for its metadata, even if they are idle.
    ///
    /// @return the longest time for which a quota holds up one of these clients
    long announce(Topic topic) {
        long pauseNs = 0;
        for (var entry : List.copyOf(byConnection.entrySet())) {
            var user = entry.getValue();
            if (!user.uses(topic.id())) continue;
            pauseNs = Math.max(pauseNs, user.pauseNs(clock.monotonicNs()));
            if (!user.mustStayOpen() && !user.isStale(topic)) entry.getKey().askToReconnect(reason(topic));
        }
        return pauseNs;
    }

    /// The same for a client that still sends moved keys, perhaps because it was not connected then.
    ///
    /// @return whether the connection is being closed
    boolean remind(RequestContext context, Topic topic) {
        var client = of(context).client();
        long nowNs = clock.monotonicNs();
        var lastNs = remindedNs.get(client);
        if (lastNs != null
                && nowNs - lastNs < REMINDER_INTERVAL_NS
                && !of(context).isStale(topic)) return false;
        remindedNs.putLast(client, nowNs);
        if (remindedNs.size() > MAX_CLIENTS) remindedNs.pollFirstEntry();
        context.connection().askToReconnect(reason(topic));
        return true;
    }

    /// For a topic that has just grown.
    StaleWriters staleWriters(Topic topic) {
        var stale = new LinkedHashMap<Connection, TopicUser>();
        byConnection.forEach((connection, user) -> {
            if (user.isStale(topic)) stale.put(connection, user);
        });
        return new StaleWriters(stale);
    }

    static String reason(Topic topic) {
        return "topic %s has %d partitions now"
                .formatted(topic.name(), topic.partitions().size());
    }

    private static ClientIdentity identity(RequestContext context) {
        if (ConnectionState.isNode(context.connection()))
            return new ClientIdentity(KafkaPrincipal.ANONYMOUS.toString(), context.clientId(), "", "", "");
        var client = context.connectionState().client();
        var address = context.connection().remoteAddress().getAddress();
        return new ClientIdentity(
                context.principal().toString(),
                context.clientId(),
                address == null ? "" : address.getHostAddress(),
                client.software(),
                client.version());
    }
}
