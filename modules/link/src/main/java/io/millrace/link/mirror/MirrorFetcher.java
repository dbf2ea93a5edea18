package io.millrace.link.mirror;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.model.Result;
import io.millrace.model.Task;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Fetches the partitions that one broker of a source leads, with one request at a time.
final class MirrorFetcher {

    static final int CHANNEL = 1;

    /// With a round trip of 50 ms, that allows 160 MB/s.
    private static final int MAX_BYTES = 8 << 20;

    private static final int MAX_WAIT_MS = 500;

    /// While a partition waits for its followers.
    private static final int SHORT_WAIT_MS = 10;

    private static final int MAX_THROTTLE_MS = 30_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// A response has either the name or the id of a topic.
    private record Key(Object topic, int index) {}

    private final int broker;
    private final SourceCluster source;
    private final LocalCluster cluster;
    private final LinkTraffic traffic;
    private final SourceFetchSession session = new SourceFetchSession();

    /// Partitions that got records move to the end, so that all get their turn without a session too.
    private final SequencedSet<PartitionCopy> copies = new LinkedHashSet<>();

    private long bytesPerSecond;
    private boolean isBusy;

    MirrorFetcher(int broker, SourceCluster source, LocalCluster cluster, LinkTraffic traffic) {
        this.broker = broker;
        this.source = source;
        this.cluster = cluster;
        this.traffic = traffic;
    }

    void add(PartitionCopy copy) {
        copies.add(copy);
    }

    /// Starts to fetch, unless it does already.
    ///
    /// @param limit this node's share of the link's bytes per second; 0 for none
    void wakeUp(long limit) {
        bytesPerSecond = limit;
        if (!isBusy) fetch();
    }

    boolean isIdle() {
        return !isBusy && copies.isEmpty();
    }

    private void fetch() {
        copies.removeIf(copy -> !isLedByBroker(copy));
        isBusy = !copies.isEmpty();
        if (!isBusy) return;
        var positions = new LinkedHashMap<PartitionCopy, PartitionCopy.Position>();
        for (var copy : copies) {
            var position = copy.position();
            if (position != null) positions.put(copy, position);
        }
        if (positions.isEmpty()) {
            cluster.loop().schedule(TimeUnit.MILLISECONDS.toNanos(SHORT_WAIT_MS), this::fetch);
            return;
        }
        var request = session.request(positions.values(), MAX_BYTES)
                .setMinBytes(1)
                .setMaxBytes(bytesPerSecond == 0 ? MAX_BYTES : Math.clamp(bytesPerSecond / 4, 1, MAX_BYTES))
                .setMaxWaitMs(positions.size() < copies.size() ? SHORT_WAIT_MS : MAX_WAIT_MS);
        boolean hasTopicIds = positions.values().stream()
                .allMatch(position -> position.address().hasTopicId());
        var response = source.send(broker, CHANNEL, PartitionRequests.fetchCall(request, hasTopicIds), TIMEOUT);
        response.then(fetched -> fetched.errorCode() != 0 && request.sessionEpoch() == 0
                        ? Task.<Long>failed("broker %d of the source refuses to fetch: %s"
                                .formatted(broker, Errors.forCode(fetched.errorCode())))
                        : Task.of(onResponse(positions, fetched)))
                .thenAccept(reply -> {
                    if (reply instanceof Result.Success<Long> pauseNs) pause(pauseNs.value());
                    else onFailure(reply.problem());
                });
    }

    /// Returns for how long to pause.
    private long onResponse(Map<PartitionCopy, PartitionCopy.Position> positions, FetchResponseData response) {
        boolean areOthersUnchanged = session.onResponse(response);
        var answers = new HashMap<Key, FetchResponseData.PartitionData>();
        for (var topic : response.responses())
            for (var partition : topic.partitions())
                answers.put(
                        new Key(topic.topic().isEmpty() ? topic.topicId() : topic.topic(), partition.partitionIndex()),
                        partition);
        long bytes = 0;
        boolean hasAdvanced = false;
        for (var entry : positions.entrySet()) {
            var copy = entry.getKey();
            var address = entry.getValue().address();
            var answer = answers.get(new Key(address.topicId(), address.index()));
            if (answer == null) answer = answers.get(new Key(address.topic(), address.index()));
            int size = answer == null || answer.records() == null
                    ? 0
                    : answer.records().sizeInBytes();
            if (size > 0) copies.addLast(copy);
            bytes += size;
            // the broker does not repeat what a dropped answer said
            if (!entry.getValue().equals(copy.position())) session.reset();
            else if (answer != null || areOthersUnchanged) copy.onFetched(entry.getValue(), answer);
            if (copy.address() == null) session.reset();
            hasAdvanced |= size > 0 && !entry.getValue().equals(copy.position());
        }
        // a source that answers at once with nothing of use must not keep this loop busy
        long pauseMs = Math.clamp(response.throttleTimeMs(), hasAdvanced ? 0 : SHORT_WAIT_MS, MAX_THROTTLE_MS);
        return Math.max(
                TimeUnit.MILLISECONDS.toNanos(pauseMs),
                traffic.onCopied(bytes, bytesPerSecond, cluster.clock().monotonicNs()));
    }

    private void pause(long pauseNs) {
        if (pauseNs > 0) cluster.loop().schedule(pauseNs, this::fetch);
        else fetch();
    }

    private void onFailure(String reason) {
        session.reset();
        isBusy = false;
        for (var copy : copies) if (isLedByBroker(copy)) copy.onFailure(reason);
        copies.clear();
    }

    private boolean isLedByBroker(PartitionCopy copy) {
        var address = copy.address();
        return address != null && address.leader() == broker;
    }
}
