package io.millrace.sim.workload;

import io.millrace.checker.Event;
import io.millrace.sim.workload.PartitionCursor.FetchedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Consumes all partitions of a topic from the beginning. At the end of the run it reads everything once more,
/// to find out which records were retained.
public final class ConsumeWorkload implements Workload {

    private static final long MAX_STALENESS_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CONTINUE_DELAY_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final int historyClient;
    private final List<PartitionReader> readers = new ArrayList<>();
    private boolean isFinishing;

    public ConsumeWorkload(WorkloadContext context, TopicHistory history) {
        this.client = context.newClient();
        this.history = history;
        this.historyClient = history.registerClient("reader");
    }

    @Override
    public void start() {
        client.loop().execute(this::startNewPartitions);
    }

    /// Starts reading partitions that were added to the topic.
    private void startNewPartitions() {
        if (history.isClosed()) return;
        while (readers.size() < history.partitions()) {
            var reader = new PartitionReader(readers.size());
            readers.add(reader);
            history.addEvent(historyClient, new Event.PositionSet(client.nowNs(), reader.partition, 0));
            reader.read();
        }
        if (!isFinishing) client.loop().schedule(POLL_INTERVAL_NS, this::startNewPartitions);
    }

    @Override
    public void finish() {
        isFinishing = true;
        client.loop().execute(() -> {
            startNewPartitions();
            readers.forEach(PartitionReader::startFinalRead);
        });
    }

    @Override
    public boolean isFinished() {
        return !readers.isEmpty() && readers.stream().allMatch(reader -> reader.isAtEnd);
    }

    @Override
    public String toString() {
        return "the consumer of partitions " + readers;
    }

    /// Reads one partition.
    private final class PartitionReader {
        private final int partition;
        private PartitionCursor cursor;
        private boolean isFinalRead;
        private long finalReadStartNs;
        private boolean isAtEnd;

        PartitionReader(int partition) {
            this.partition = partition;
            this.cursor = new PartitionCursor(client, history, partition, 0, true);
        }

        @Override
        public String toString() {
            return "%d at offset %d of %d".formatted(partition, cursor.nextOffset(), history.endOffset(partition));
        }

        /// Starts the final read from the beginning.
        void startFinalRead() {
            isFinalRead = true;
            finalReadStartNs = client.nowNs();
            cursor = new PartitionCursor(client, history, partition, 0, true).fromLeader();
            read();
        }

        void read() {
            readFrom(cursor);
        }

        /// Continues, unless the final read has replaced this cursor.
        private void readFrom(PartitionCursor from) {
            if (from != cursor || isAtEnd || history.isClosed()) return;
            from.poll().thenAccept(fetched -> {
                if (from != cursor) return;
                fetched.ifPresent(this::addEvents);
                client.loop().schedule(fetched.isPresent() ? CONTINUE_DELAY_NS : randomPauseNs(), () -> readFrom(from));
            });
        }

        private long randomPauseNs() {
            return TimeUnit.MILLISECONDS.toNanos(10 + client.random().nextInt(60));
        }

        private void addEvents(FetchedRecords fetched) {
            boolean mustAddWatermark = fetched.highWatermark() >= 0 && !isFinalRead && !cursor.isLeaderInDoubt();
            if (mustAddWatermark)
                history.addEvent(
                        historyClient, new Event.Watermark(fetched.requestNs(), partition, fetched.highWatermark()));
            for (var entry : fetched.entries()) {
                long nowNs = client.nowNs();
                if (isFinalRead) history.checkNotDeleted(partition, entry.offset(), fetched.requestNs());
                history.addEvent(
                        historyClient,
                        isFinalRead
                                ? new Event.Kept(nowNs, partition, entry.recordId(), entry.offset())
                                : new Event.Read(nowNs, partition, entry.recordId(), entry.offset()));
            }
            if (!isFinalRead
                    || fetched.highWatermark() < 0
                    || cursor.nextOffset() < fetched.highWatermark()
                    || mayBeStale()) return;
            isAtEnd = true;
            history.addEvent(historyClient, new Event.EndReached(client.nowNs(), partition, cursor.nextOffset()));
        }

        /// A paused leader may not know yet that it was replaced, and return an old high watermark.
        private boolean mayBeStale() {
            return cursor.nextOffset() < history.endOffset(partition)
                    && client.nowNs() < finalReadStartNs + MAX_STALENESS_NS;
        }
    }
}
