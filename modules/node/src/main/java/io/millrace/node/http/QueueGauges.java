package io.millrace.node.http;

import io.millrace.client.Call;
import io.millrace.client.UnansweredException;
import io.millrace.client.queue.QueueCounts;
import io.millrace.client.queue.QueueQueries;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exports the figures of `queue describe` for the queues whose groups this node coordinates. A virtual thread
/// counts them again and again. A figure that is unknown has no gauge.
public final class QueueGauges implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QueueGauges.class);

    /// Further queues have no gauges. Queues with workers come first, then the order of the names.
    private static final int MAX_QUEUES = 1_000;

    /// Between two rounds. It grows by [#PAUSE_PER_QUEUE], so that many queues take little of the node's time.
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private static final Duration PAUSE_PER_QUEUE = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private enum Figure {
        READY("millrace_queue_ready_records", "Jobs that wait for a worker, or for an earlier job of their key"),
        IN_FLIGHT("millrace_queue_in_flight_records", "Jobs that workers hold"),
        DEAD("millrace_queue_dead_records", "Dead letters that were not sent back"),
        DELETED("millrace_queue_deleted_unread_records", "Jobs that were deleted before they were finished");

        private final String metric;
        private final String help;

        Figure(String metric, String help) {
            this.metric = metric;
            this.help = help;
        }

        private @Nullable Long in(QueueCounts counts) {
            return switch (this) {
                case READY -> counts.ready();
                case IN_FLIGHT -> counts.inFlight();
                case DEAD -> counts.dead();
                case DELETED -> counts.deletedUnread();
            };
        }
    }

    private record Series(Figure figure, String queue) {}

    private final NodeSession kafka;
    private final Metrics metrics;
    private final Thread thread = Thread.ofVirtual().name("queue gauges").unstarted(this::run);

    /// Replaced by the thread that counts, and read by those that collect metrics.
    private volatile Map<Series, Long> values = Map.of();

    private QueueGauges(NodeSession kafka, Metrics metrics) {
        this.kafka = kafka;
        this.metrics = metrics;
    }

    static QueueGauges start(NodeSession kafka, Metrics metrics) {
        var gauges = new QueueGauges(kafka, metrics);
        gauges.thread.start();
        return gauges;
    }

    private void run() {
        try {
            List<String> queues = List.of();
            while (true) {
                Thread.sleep(PAUSE.plus(PAUSE_PER_QUEUE.multipliedBy(queues.size())));
                queues = coordinatedQueues();
                export(count(queues));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // this node stops
        }
    }

    private List<String> coordinatedQueues() throws InterruptedException {
        if (kafka.image().topic(TopicNameRules.SHARE_GROUP_STATE).isEmpty()) return List.of();
        try {
            var request = new ListGroupsRequestData().setTypesFilter(List.of("share"));
            return chosen(kafka.send(Call.of(request), TIMEOUT).groups());
        } catch (UnansweredException e) {
            LOG.debug("the queues of this node are not listed", e);
            return List.of();
        }
    }

    /// The queues that get gauges.
    static List<String> chosen(List<ListedGroup> groups) {
        return groups.stream()
                .sorted(Comparator.comparing(
                                (ListedGroup group) -> group.groupState().equals("Empty"))
                        .thenComparing(ListedGroup::groupId))
                .limit(MAX_QUEUES)
                .map(ListedGroup::groupId)
                .toList();
    }

    private Map<Series, Long> count(List<String> queues) throws InterruptedException {
        var counted = new HashMap<Series, Long>();
        try {
            for (var queue : new QueueQueries(kafka).summarize(queues)) {
                for (var figure : Figure.values()) {
                    var value = figure.in(queue.counts());
                    if (value != null) counted.put(new Series(figure, queue.name()), value);
                }
            }
        } catch (IOException e) {
            LOG.debug("the queues are not counted", e);
        } catch (RuntimeException e) {
            LOG.error("counting the queues failed", e);
        }
        return counted;
    }

    private void export(Map<Series, Long> counted) {
        var before = values;
        for (var series : before.keySet())
            if (!counted.containsKey(series)) metrics.remove(series.figure().metric, "queue", series.queue());
        values = counted;
        for (var series : counted.keySet())
            if (!before.containsKey(series))
                metrics.gauge(
                        series.figure().metric,
                        series.figure().help,
                        () -> values.getOrDefault(series, 0L),
                        "queue",
                        series.queue());
    }

    @Override
    public void close() {
        thread.interrupt();
        kafka.close();
    }
}
