package io.millrace.broker.pause;

import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.activity.ChildFetches;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [ClientPauses] of one event loop.
final class PauseTable {

    private static final Logger LOG = LoggerFactory.getLogger(PauseTable.class);

    /// Counted for each child. Further readers are paused until earlier readers have passed or left.
    private static final int MAX_READERS = 20_000;

    private static final long EXPIRY_INTERVAL_NS = Duration.ofSeconds(2).toNanos();

    private record Key(Uuid topicId, String clientId) {}

    private final Map<Key, ClientPauses> clients = new LinkedHashMap<>();
    private final CandidateSurvey survey;
    private final Loop loop;
    private final Clock clock;
    private int readers;

    PauseTable(CandidateSurvey survey, Loop loop, Clock clock) {
        this.survey = survey;
        this.loop = loop;
        this.clock = clock;
    }

    Promise<Boolean> isPaused(PartitionId child, long offset, String clientId, Fetcher fetcher) {
        var key = new Key(child.topicId(), clientId);
        var known = clients.get(key);
        if (known == null || !known.knows(child.index(), fetcher)) {
            if (readers >= MAX_READERS) return Promise.completed(true);
            if (readers++ == 0) loop.schedule(EXPIRY_INTERVAL_NS, this::expire);
            if (readers == MAX_READERS)
                LOG.warn(
                        "{} readers are beginning new partitions of grown topics, the last with client.id {}; further readers have to wait",
                        readers,
                        clientId);
        }
        return clients.computeIfAbsent(key, this::newClient).isPaused(child.index(), offset, fetcher);
    }

    private ClientPauses newClient(Key key) {
        return new ClientPauses(
                (offsets, contested) -> survey.run(new ChildFetches(key.topicId(), key.clientId(), offsets, contested)),
                loop,
                clock);
    }

    private void expire() {
        readers = 0;
        for (var all = clients.values().iterator(); all.hasNext(); ) {
            int left = all.next().expire(clock.monotonicNs());
            if (left == 0) all.remove();
            readers += left;
        }
        if (readers > 0) loop.schedule(EXPIRY_INTERVAL_NS, this::expire);
    }
}
