package io.millrace.sim.split;

import io.millrace.model.Promise;
import io.millrace.sim.client.GroupSession;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.cluster.Site;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// A `read_committed` consumer with either group protocol. It commits the offset after its last record.
final class GroupReader extends Reader {

    private static final String TOPIC = SplitSimulation.TOPIC;

    private final GroupSession session;
    private final int firstAtEnd;
    private final Map<Integer, Long> positions = new TreeMap<>();

    /// @param firstAtEnd from this partition on, it behaves as with `auto.offset.reset=latest`
    GroupReader(Spec spec, boolean isClassic, int firstAtEnd, Site site, SplittableRandom random) {
        super(spec, site, random);
        this.firstAtEnd = firstAtEnd;
        var partitions = new PartitionCount(client);
        client.kafka.imitate("apache-kafka-java", partitions::refresh);
        session = new GroupSession(
                new GroupSession.Spec(spec.group(), TOPIC, isClassic, TIMEOUT_MS), client, memberId, partitions::get);
    }

    @Override
    Promise<?> read(int partition) {
        var position = positions.get(partition);
        if (position == null) return findPosition(partition);
        return client.fetch(TOPIC, partition, position, IsolationLevel.READ_COMMITTED)
                .flatMap(outcome -> {
                    if (!outcome.isOk() || !assigned.contains(partition)) return Promise.completed(false);
                    var records =
                            PartitionContents.of(position, outcome.value()).records();
                    if (records.isEmpty()) return Promise.completed(false);
                    records.values().forEach(record -> deliver(partition, record));
                    return commit(partition, records.lastKey() + 1);
                });
    }

    private Promise<?> findPosition(int partition) {
        var found = client.committed(spec.group(), TOPIC, partition)
                .flatMap(committed -> committed.isOk() && committed.value() < 0
                        ? client.listOffset(
                                        TOPIC,
                                        partition,
                                        partition < firstAtEnd
                                                ? ListOffsetsRequest.EARLIEST_TIMESTAMP
                                                : ListOffsetsRequest.LATEST_TIMESTAMP)
                                .map(listed -> listed.map(ListOffsetsPartitionResponse::offset))
                        : Promise.completed(committed));
        found.thenAccept(outcome -> {
            if (outcome.isOk() && assigned.contains(partition)) positions.put(partition, outcome.value());
        });
        return found;
    }

    /// After a failure the records are read again.
    private Promise<Boolean> commit(int partition, long offset) {
        return session.commit(partition, offset, -1)
                .map(isDone -> isDone && positions.replace(partition, offset) != null);
    }

    @Override
    Promise<Integer> heartbeat() {
        return session.heartbeat().map(delayMs -> {
            assign(session.assigned());
            return delayMs;
        });
    }

    private void assign(List<Integer> next) {
        if (!next.equals(assigned))
            client.kafka.simulation().trace(() -> "%s is assigned %s".formatted(spec.group(), next));
        assigned = next;
        positions.keySet().retainAll(next);
    }
}
