package io.millrace.broker.telemetry;

import io.millrace.model.metrics.ClientSample;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The clients that are asked for metrics: when each may send again, and what it has sent last.
///
/// A user may take all capacity that others leave. At a limit, users with more than an equal share give way to
/// users with less.
///
/// The event loops and the threads that collect metrics share this object; its lock guards all state.
final class ClientInstances {

    /// Further clients get their subscription, but what they send is dropped.
    static final int MAX_INSTANCES = 2_000;

    private static final long MIN_LIFETIME_MS = 60_000;
    private static final int MISSED_INTERVALS = 3;
    private static final long EXPIRY_INTERVAL_MS = 1_000;

    /// Clients choose their instance ids, so the user is part of the key: nobody replaces the metrics of another.
    record Key(String user, String clientId, Uuid instance) {}

    private static final class Instance {
        /// Tells clients with the same user and client id apart. Unlike instance ids, numbers are used again, so
        /// restarts of clients do not make ever new series.
        final int number;

        @Nullable
        RequestedMetrics requested;

        List<ClientSample> samples = List.of();
        long acceptedMs;
        long expiryMs;
        boolean hasPushed;
        boolean isTerminated;

        Instance(int number) {
            this.number = number;
        }

        boolean isEarly(RequestedMetrics current, long nowMs) {
            return current.equals(requested) && nowMs - acceptedMs < current.intervalMs();
        }

        void accept(RequestedMetrics current, long nowMs) {
            requested = current;
            acceptedMs = nowMs;
            expiryMs = nowMs
                    + Math.max(MIN_LIFETIME_MS, isTerminated ? 0 : (long) MISSED_INTERVALS * current.intervalMs());
        }
    }

    private final SequencedMap<Key, Instance> instances = new LinkedHashMap<>();
    private int series;
    private long nextExpiryMs = Long.MIN_VALUE;

    /// A client asks for its subscription. Returns the error for the response.
    synchronized Errors subscribe(Key key, RequestedMetrics requested, long nowMs) {
        var instance = find(key, requested, nowMs);
        if (instance == null) return Errors.NONE;
        if (instance.isEarly(requested, nowMs)) return Errors.THROTTLING_QUOTA_EXCEEDED;
        instance.hasPushed = false;
        instance.accept(requested, nowMs);
        return Errors.NONE;
    }

    /// A client sends metrics. Its first push and its last may come at any time. Returns the error for the
    /// response.
    synchronized Errors admit(Key key, RequestedMetrics requested, boolean isTerminating, long nowMs) {
        var instance = find(key, requested, nowMs);
        if (instance == null) return Errors.NONE;
        if (instance.isTerminated) return Errors.INVALID_REQUEST;
        if (instance.hasPushed && !isTerminating && instance.isEarly(requested, nowMs))
            return Errors.THROTTLING_QUOTA_EXCEEDED;
        instance.hasPushed = true;
        instance.isTerminated = isTerminating;
        instance.accept(requested, nowMs);
        return Errors.NONE;
    }

    /// Lets the client ask for its subscription at once.
    synchronized void resetSubscription(Key key) {
        var instance = instances.get(key);
        if (instance != null) instance.requested = null;
    }

    synchronized boolean contains(Key key) {
        return instances.containsKey(key);
    }

    /// Replaces the samples of a client. Returns whether all of them fit within the limit.
    synchronized boolean store(Key key, List<ClientSample> samples, int maxSeries) {
        var instance = instances.get(key);
        if (instance == null) return false;
        truncate(instance, 0);
        if (samples.size() > maxSeries - series) reclaimSeries(key.user, samples.size(), maxSeries);
        instance.samples = List.copyOf(samples.subList(0, Math.clamp((long) maxSeries - series, 0, samples.size())));
        series += instance.samples.size();
        return instance.samples.size() == samples.size();
    }

    private void reclaimSeries(String user, int wanted, int maxSeries) {
        var held = sumByUser(user, instance -> instance.samples.size());
        int share = maxSeries / held.size();
        int granted = Math.min(wanted, share - held.getOrDefault(user, 0));
        instances.reversed().forEach((key, instance) -> {
            int excess = Math.min(held.getOrDefault(key.user, 0) - share, instance.samples.size());
            int taken = Math.min(excess, series + granted - maxSeries);
            if (taken <= 0) return;
            truncate(instance, instance.samples.size() - taken);
            held.merge(key.user, -taken, Integer::sum);
        });
    }

    /// Returns whether a client of another user has given way.
    private boolean reclaimInstance(String user) {
        var held = sumByUser(user, _ -> 1);
        int share = MAX_INSTANCES / held.size();
        if (held.getOrDefault(user, 0) >= share) return false;
        var newest = instances.reversed().keySet().stream()
                .filter(key -> held.getOrDefault(key.user, 0) > share)
                .findFirst();
        newest.ifPresent(this::remove);
        return newest.isPresent();
    }

    /// Has an entry for `claimant`, and for each user whose sum is not 0.
    private Map<String, Integer> sumByUser(String claimant, ToIntFunction<Instance> amount) {
        var sums = new HashMap<String, Integer>();
        instances.forEach((key, instance) -> sums.merge(key.user, amount.applyAsInt(instance), Integer::sum));
        sums.values().removeIf(sum -> sum == 0);
        sums.putIfAbsent(claimant, 0);
        return sums;
    }

    private void truncate(Instance instance, int kept) {
        series -= instance.samples.size() - kept;
        instance.samples = List.copyOf(instance.samples.subList(0, kept));
    }

    private void remove(Key key) {
        var removed = instances.remove(key);
        if (removed != null) truncate(removed, 0);
    }

    /// The samples of all clients, with the labels that say whose they are.
    List<ClientSample> samples(long nowMs) {
        var byClient = new LinkedHashMap<Map<String, String>, List<ClientSample>>();
        synchronized (this) {
            expire(nowMs);
            instances.forEach((key, instance) -> byClient.put(
                    Map.of(
                            "user", key.user,
                            "client_id", key.clientId,
                            "client_number", Integer.toString(instance.number)),
                    instance.samples));
        }
        var all = new ArrayList<ClientSample>();
        byClient.forEach((labels, samples) -> samples.forEach(sample -> all.add(sample.with(labels))));
        return all;
    }

    /// Null if nothing is asked of the client, or if the limit of clients is reached.
    private @Nullable Instance find(Key key, RequestedMetrics requested, long nowMs) {
        expire(nowMs);
        if (requested.prefixes().isEmpty()) {
            remove(key);
            return null;
        }
        if (!instances.containsKey(key) && (instances.size() < MAX_INSTANCES || reclaimInstance(key.user)))
            instances.put(key, new Instance(freeNumber(key)));
        return instances.get(key);
    }

    private int freeNumber(Key key) {
        var taken = new BitSet();
        instances.forEach((other, instance) -> {
            if (other.user.equals(key.user) && other.clientId.equals(key.clientId)) taken.set(instance.number);
        });
        return taken.nextClearBit(0);
    }

    private void expire(long nowMs) {
        if (instances.isEmpty() || nowMs < nextExpiryMs) return;
        nextExpiryMs = nowMs + EXPIRY_INTERVAL_MS;
        instances.values().removeIf(instance -> instance.expiryMs < nowMs);
        series = instances.values().stream()
                .mapToInt(instance -> instance.samples.size())
                .sum();
    }
}
