package io.millrace.broker.split;

import io.millrace.metadata.image.Topic;
import io.millrace.net.Connection;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections of one event loop that wrote keys before a growth, and whose clients cannot be told of it while
/// they are idle. Their next batches are placed for the old number of partitions, so the splits wait for them.
/// They stay open, because a client that connects again cannot be recognized.
final class StaleWriters {

    private static final Logger LOG = LoggerFactory.getLogger(StaleWriters.class);

    /// By then the [Announcement] has closed a client's other connections, and it has used these to refresh.
    private static final long CLOSE_DELAY_NS = Duration.ofMillis(500).toNanos();

    /// A longer wait is logged.
    private static final long REPORT_DELAY_NS = Duration.ofSeconds(5).toNanos();

    private final Map<Connection, TopicUser> users;
    private boolean isReported;

    StaleWriters(Map<Connection, TopicUser> users) {
        this.users = users;
    }

    boolean isEmpty() {
        return users.isEmpty();
    }

    /// Stops waiting for the clients that have gone, or know of the growth.
    ///
    /// @param ageNs see [Announcement#ageNs]
    void onTick(Topic topic, long ageNs, boolean hasOtherBrokers, long nowNs) {
        if (ageNs < CLOSE_DELAY_NS) return;
        users.entrySet().removeIf(entry -> {
            var user = entry.getValue();
            if (user.isClosed()) return true;
            if (user.library() != ClientLibrary.OLD_LIBRDKAFKA) return !user.isStale(topic);
            boolean hasOtherConnection = hasOtherBrokers && !user.hasRefreshedHere(nowNs);
            if (user.isStale(topic) && !hasOtherConnection) return false;
            // it then refreshes on another connection, which ends the wait of that node too
            if (hasOtherBrokers && !user.mustStayOpen()) entry.getKey().askToReconnect(TopicUsers.reason(topic));
            return true;
        });
        if (isReported || ageNs < REPORT_DELAY_NS) return;
        isReported = true;
        users.values().stream()
                .map(TopicUser::client)
                .distinct()
                .forEach(client -> LOG.info(
                        "topic {}: the splits stay open until client {} at {} notices the new partitions or disconnects",
                        topic.name(),
                        client.clientId(),
                        client.address()));
    }
}
