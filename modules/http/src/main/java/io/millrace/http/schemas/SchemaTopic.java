package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.KafkaSession;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.TopicReader;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.state.TopicRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The topic `_schemas` as this node has read it, and the registry that its records make up.
///
/// One thread at a time may use it.
final class SchemaTopic {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaTopic.class);

    static final String NAME = TopicNameRules.SCHEMAS;

    private static final int RECORDS_PER_READ = 1_000;

    /// How long to wait for the next records when the leader has more.
    private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

    private static final Duration RETRY = Duration.ofMillis(5);

    /// After this time, a topic that did not fit into memory is read again.
    private static final Duration EXCESS_RETRY = Duration.ofMinutes(1);

    private final KafkaSession node;
    private final Supplier<SchemaRegistry> emptyRegistry;
    private final long maxBytes;

    private SchemaRegistry registry;
    private TopicReader reader = new TopicReader(NAME, true);

    /// Null while there is no topic.
    private @Nullable Uuid id;

    private long position;

    /// Whether the topic did not fit into memory, and when that was.
    private boolean isTooLarge;

    private long tooLargeSinceNs;

    /// The leader epoch in which the topic was last read to its end; -1 if it was not.
    private int leaderEpoch = -1;

    /// The records from `appendOffset` on, up to `appendCount` of them.
    private final List<TopicRecord> following = new ArrayList<>();

    private long appendOffset;
    private int appendCount;

    /// @param emptyRegistry creates the registry that an empty topic stands for
    /// @param maxBytes      that schemas may take in memory
    SchemaTopic(KafkaSession node, Supplier<SchemaRegistry> emptyRegistry, long maxBytes) {
        this.node = node;
        this.emptyRegistry = emptyRegistry;
        this.maxBytes = maxBytes;
        this.registry = emptyRegistry.get();
    }

    SchemaRegistry registry() {
        return registry;
    }

    /// Null while there is no topic.
    @Nullable
    Uuid id() {
        return id;
    }

    /// The offset after the last record that was read.
    long position() {
        return position;
    }

    /// Applies all committed records that were not read yet.
    ///
    /// @return why that is not possible now; empty if it is
    String readToEnd() throws InterruptedException {
        if (isTooLarge && System.nanoTime() - tooLargeSinceNs < EXCESS_RETRY.toNanos()) return tooLarge();
        isTooLarge = false;
        var topic = node.image().topic(NAME);
        var currentId = topic.map(found -> found.id()).orElse(null);
        if (currentId == null || !currentId.equals(id)) restart(currentId);
        if (topic.isEmpty()) return "";
        if (topic.get().partitions().size() > 1) return "the topic " + NAME + " must have one partition";
        // Callers hold a lock that requests for known schemas need, too. So it does not wait for a leader here.
        if (topic.get().partitions().getFirst().leader() == PartitionState.NO_LEADER) return "it has no leader";
        try {
            return readToEnd(topic.get());
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String readToEnd(Topic topic) throws IOException, InterruptedException {
        var state = topic.partitions().getFirst();
        // Other records may have taken the offsets of those that were read.
        if (leaderEpoch >= 0 && state.verification().uncleanEpoch() > leaderEpoch) restart(topic.id());
        int epoch = state.leaderEpoch();
        // At first a new leader may not know all that is committed. It tells its end when it does.
        long end = epoch == leaderEpoch
                ? 0
                : OffsetLookup.find(node, NAME, List.of(0), OffsetLookup.LATEST).getOrDefault(0, 0L);
        boolean hasEarlierRecords = position > 0;
        long deadlineNs = System.nanoTime() + MAX_PAUSE.toNanos();
        do {
            long before = position;
            // the request that has asked may be decoding a page, and one large record must not stop the registry
            var messages = reader.read(node, RECORDS_PER_READ, ReadBudget.unlimited());
            if (reader.missing() != Errors.NONE) return reader.missing().message();
            position = reader.positions().getOrDefault(0, 0L);
            end = Math.max(end, reader.endOffsets().getOrDefault(0, 0L));
            // The log can only be shorter if it was lost, and what came after is in it again.
            if (position < before || (!messages.isEmpty() && messages.getFirst().offset() < before)) {
                LOG.warn("the topic {} has lost records: it is read from its beginning", NAME);
                restart(topic.id());
                return "it has lost records";
            }
            // Compaction has removed records that this node has not read, maybe tombstones of schemas that it has.
            if (hasEarlierRecords && position - before > messages.size()) {
                restart(topic.id());
                return readToEnd(topic);
            }
            for (var message : messages) apply(message);
            if (registry.sizeBytes() > maxBytes) {
                restart(null);
                isTooLarge = true;
                tooLargeSinceNs = System.nanoTime();
                return tooLarge();
            }
            if (position > before) {
                deadlineNs = System.nanoTime() + MAX_PAUSE.toNanos();
            } else if (position < end) {
                // The leader has to read from its disk first, or a transaction is open.
                if (System.nanoTime() - deadlineNs >= 0) return "its leader does not send all records";
                Thread.sleep(RETRY);
            }
        } while (position < end);
        leaderEpoch = epoch;
        return "";
    }

    private String tooLarge() {
        return "the schemas take more than %d MB of memory: give the node a larger heap".formatted(maxBytes >> 20);
    }

    private void restart(@Nullable Uuid newId) {
        id = newId;
        registry = emptyRegistry.get();
        reader = new TopicReader(NAME, true);
        reader.seek(0, 0);
        position = 0;
        leaderEpoch = -1;
        watchAppend(0);
    }

    private void apply(StoredMessage message) {
        var key = message.key();
        if (key == null) return;
        var value = message.value();
        var applied = new TopicRecord(text(key), value == null ? null : text(value));
        boolean isNext = message.offset() == appendOffset + following.size();
        if (isNext && following.size() < appendCount) following.add(applied);
        String problem = registry.apply(applied);
        if (!problem.isEmpty()) LOG.warn("topic {}, offset {}: {}", NAME, message.offset(), problem);
    }

    private static String text(ByteBuffer bytes) {
        return UTF_8.decode(bytes.duplicate()).toString();
    }

    /// Keeps the next `count` records. If the result of an append stays unknown, [#hasAppended] tells from them whether
    /// it took place.
    void watchAppend(int count) {
        following.clear();
        appendOffset = position;
        appendCount = count;
    }

    /// Whether an append of these records has taken place since [#watchAppend], before all others.
    boolean hasAppended(List<TopicRecord> records) {
        return following.equals(records);
    }
}
