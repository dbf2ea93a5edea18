package io.millrace.broker.split;

import io.millrace.metadata.image.Topic;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import io.millrace.wire.Partitioner;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;

/// The [KeySample]s of this node from the last ten minutes. All event loops share them under its lock, which they
/// take at most once in several seconds for each connection.
public final class KeySamples {

    /// At these limits the sample that was not used for the longest time is forgotten.
    private static final int MAX_SAMPLES = 8_192;
    private static final int MAX_PER_TOPIC = 256;

    private static final long MEMORY_NS = Duration.ofMinutes(10).toNanos();

    private final SequencedMap<Uuid, SequencedSet<KeySample>> byTopic = new LinkedHashMap<>();
    private int size;

    /// A sample for a new connection. While its keys fit several partitioners, the earlier connections of its
    /// client decide, then the topic, and then the default of the library.
    synchronized KeySample create(ClientIdentity client, KeyLayout layout, long nowNs) {
        var candidates = new LinkedHashSet<Partitioner>();
        if (layout.declared() != null) candidates.add(layout.declared());
        candidates.add(ClientLibrary.of(client).partitioner());
        candidates.addAll(List.of(Partitioner.values()));
        for (var earlier : of(layout.topic().id())) {
            if (layout.isEnforced() || !earlier.client().equals(client)) continue;
            var found = earlier.partitioners();
            if (!found.isEmpty() && !found.contains(candidates.getFirst())) candidates.addFirst(found.getFirst());
        }
        return new KeySample(client, List.copyOf(candidates), nowNs);
    }

    synchronized void remember(Uuid topic, KeySample sample) {
        var samples = of(topic);
        byTopic.putLast(topic, samples);
        if (!samples.contains(sample)) size++;
        samples.addLast(sample);
        if (samples.size() > MAX_PER_TOPIC) forgetFirst(topic);
        if (size > MAX_SAMPLES) forgetFirst(byTopic.firstEntry().getKey());
    }

    /// Forgets old samples, and returns the topics that still have some.
    synchronized List<Uuid> expire(long nowNs) {
        for (var topic : List.copyOf(byTopic.keySet()))
            while (byTopic.containsKey(topic) && nowNs - of(topic).getFirst().sampledNs() > MEMORY_NS)
                forgetFirst(topic);
        return List.copyOf(byTopic.keySet());
    }

    /// One report for each client and set of partitioners.
    public synchronized List<KeyReport> report(Topic topic, long nowNs) {
        var merged = new LinkedHashMap<List<Object>, KeyReport>();
        for (var sample : of(topic.id())) {
            var report = sample.report(topic.name(), nowNs);
            merged.merge(List.of(report.identity(), new TreeSet<>(report.partitioners())), report, KeySamples::merge);
        }
        return List.copyOf(merged.values());
    }

    private static KeyReport merge(KeyReport earlier, KeyReport later) {
        long movedMs = LongStream.of(earlier.movedKeyAgeMs(), later.movedKeyAgeMs())
                .filter(age -> age != ClientReport.NEVER)
                .min()
                .orElse(ClientReport.NEVER);
        return new KeyReport(
                later.identity(),
                later.topic(),
                later.partitioners(),
                earlier.keys() + later.keys(),
                Math.min(earlier.ageMs(), later.ageMs()),
                movedMs,
                earlier.isUnacknowledged() || later.isUnacknowledged());
    }

    private SequencedSet<KeySample> of(Uuid topic) {
        return byTopic.getOrDefault(topic, new LinkedHashSet<>());
    }

    private void forgetFirst(Uuid topic) {
        of(topic).removeFirst();
        size--;
        if (of(topic).isEmpty()) byTopic.remove(topic);
    }
}
