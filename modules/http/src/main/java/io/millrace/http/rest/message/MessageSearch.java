package io.millrace.http.rest.message;

import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.TopicReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Searches a topic for messages in the order of their time, from the newest or from the oldest one. A search takes
/// about [#MAX_DURATION], and says where the next one continues. One thread uses it, once.
///
/// The partition to read next is always the one whose next messages may come first. So the messages of a partition
/// with much traffic are not hidden by old ones of another.
final class MessageSearch {

    private static final Duration MAX_DURATION = Duration.ofSeconds(1);

    /// A search also ends when the messages that it has found take this much memory.
    private static final int MAX_FOUND_BYTES = 4 << 20;

    /// With this much it ends at once, before it has looked at every partition. Then older messages may come before
    /// newer ones of other partitions.
    private static final int MAX_BYTES = 4 * MAX_FOUND_BYTES;

    /// The most that the messages of a response take, as [ReadBudget] counts; the next search finds the others.
    private static final long MAX_RESULT_COST = 4L * MAX_BYTES;

    /// How many offsets of a partition are read at a time. It doubles while a partition has nothing that matches.
    private static final int MIN_WINDOW = 100;

    private static final int MAX_WINDOW = 10_000;

    /// The pause before a partition is read again that has just lost its leader.
    private static final Duration RETRY = Duration.ofMillis(50);

    enum Order {
        NEWEST,
        OLDEST
    }

    /// @param messages   in their order; at most as many as wanted
    /// @param next       where to continue, by partition
    /// @param isComplete whether everything was searched
    /// @param scanned    how many messages were looked at
    /// @param missing    the partitions that were not searched to the end, because no leader sends them in time
    record Result(
            List<StoredMessage> messages,
            Map<Integer, Long> next,
            boolean isComplete,
            long scanned,
            Set<Integer> missing) {}

    /// @param rank in the order of the search: not less than that of messages of the partition that were found before
    private record Found(StoredMessage message, long rank) {}

    /// The offsets of a partition that were not searched yet, `first` is inclusive, `end` exclusive.
    private static final class Scan {
        private final int partition;
        private long first;
        private long end;
        private long rank = Long.MIN_VALUE;
        private int window = MIN_WINDOW;
        private boolean isReachable = true;

        Scan(int partition, long first, long end) {
            this.partition = partition;
            this.first = first;
            this.end = end;
        }
    }

    private final MessageDecoding decoding;
    private final String topic;
    private final Order order;
    private final MessageFilter filter;
    private final List<Scan> scans = new ArrayList<>();
    private final List<Found> found = new ArrayList<>();
    private long foundBytes;
    private long scanned;

    /// @param firsts the first offsets, by partition
    /// @param ends   one past the last offsets, by partition
    MessageSearch(
            MessageDecoding decoding,
            String topic,
            Order order,
            MessageFilter filter,
            Map<Integer, Long> firsts,
            Map<Integer, Long> ends) {
        this.decoding = decoding;
        this.topic = topic;
        this.order = order;
        this.filter = filter;
        ends.forEach((partition, end) -> scans.add(new Scan(partition, firsts.getOrDefault(partition, 0L), end)));
    }

    /// @param max of messages
    Result run(int max) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + MAX_DURATION.toNanos();
        while (true) {
            var next = nextScan();
            if (next == null) return result(max);
            int certain = countUpTo(next.rank);
            if (certain >= max) return result(max);
            boolean isOver = System.nanoTime() - deadlineNs >= 0 || foundBytes > MAX_FOUND_BYTES;
            if (isOver && next.rank != Long.MIN_VALUE) return result(certain);
            if (foundBytes > MAX_BYTES) return result(max);
            read(next, deadlineNs);
        }
    }

    /// The partition whose next message may be the first; null if all that have a leader were searched.
    private @Nullable Scan nextScan() {
        return scans.stream()
                .filter(scan -> scan.isReachable && scan.first < scan.end)
                .min(Comparator.comparingLong(scan -> scan.rank))
                .orElse(null);
    }

    /// The messages that no further one can precede.
    private int countUpTo(long rank) {
        return (int) found.stream().filter(each -> each.rank() <= rank).count();
    }

    /// Searches the next window of a partition. It ends early when what it has found takes too much memory. If the
    /// partition has no leader until the deadline, the window remains for the next search.
    private void read(Scan scan, long deadlineNs) throws IOException, InterruptedException {
        boolean isBackward = order == Order.NEWEST;
        long first = isBackward ? Math.max(scan.first, scan.end - scan.window) : scan.first;
        long end = isBackward ? scan.end : Math.min(scan.end, scan.first + scan.window);
        var matching = new ArrayDeque<StoredMessage>();
        long bytes = 0;
        long lastRank = scan.rank;
        var reader = new TopicReader(topic, true);
        reader.seek(scan.partition, first);
        for (long position = first; position < end; ) {
            ReadBudget.current().keep(foundBytes + bytes);
            var messages = reader.read(decoding.client(), (int) (end - position));
            var selected = filter.select(topic, messages, decoding);
            for (int i = 0; i < messages.size(); i++) {
                var message = messages.get(i);
                if (message.offset() >= end) break;
                scanned++;
                lastRank = Math.max(lastRank, rank(message));
                if (!selected.get(i)) continue;
                matching.add(message.copy()); // few may match, and they are kept until the search ends
                bytes += size(message);
                if (bytes <= MAX_FOUND_BYTES || matching.size() == 1) continue;
                if (isBackward) {
                    var oldest = matching.remove();
                    bytes -= size(oldest);
                    first = oldest.offset() + 1;
                    lastRank = Math.max(scan.rank, rank(matching.element())); // the others were not searched
                } else {
                    end = message.offset() + 1;
                }
            }
            long next = reader.positions().getOrDefault(scan.partition, end);
            if (next <= position && reader.missing() != Errors.NONE) {
                decoding.client().requireOpen();
                if (System.nanoTime() - deadlineNs >= 0) {
                    scan.isReachable = false;
                    return;
                }
                Thread.sleep(RETRY);
                continue;
            }
            if (next <= position) break; // the rest was deleted, or belongs to an open transaction
            position = next;
        }
        if (isBackward) scan.end = first;
        else scan.first = end;
        for (var message : isBackward ? matching.reversed() : matching) {
            scan.rank = Math.max(scan.rank, rank(message));
            found.add(new Found(message, scan.rank));
        }
        scan.rank = lastRank;
        if (matching.isEmpty()) scan.window = Math.min(MAX_WINDOW, scan.window * 2);
        foundBytes += bytes;
    }

    private long rank(StoredMessage message) {
        return order == Order.NEWEST ? -message.timestamp() : message.timestamp();
    }

    private static long size(StoredMessage message) {
        long size = 100;
        if (message.key() != null) size += message.key().remaining();
        if (message.value() != null) size += message.value().remaining();
        for (var header : message.headers())
            size += header.key().length() + (header.value() == null ? 0 : header.value().length);
        return size;
    }

    /// The first `max` messages. The others are found again by the next search.
    private Result result(int max) {
        found.sort(Comparator.comparingLong(Found::rank)); // stable: a partition keeps its order
        var next = new TreeMap<Integer, Long>();
        for (var scan : scans) next.put(scan.partition, order == Order.NEWEST ? scan.end : scan.first);
        ReadBudget.current().keep(foundBytes);
        var messages = new ArrayList<StoredMessage>();
        long cost = 0;
        for (var each : found) {
            var message = each.message();
            cost += ReadBudget.current().costOf(message);
            if (messages.size() < max && (messages.isEmpty() || cost <= MAX_RESULT_COST)) messages.add(message);
            else if (order == Order.NEWEST) next.merge(message.partition(), message.offset() + 1, Math::max);
            else next.merge(message.partition(), message.offset(), Math::min);
        }
        if (messages.isEmpty()) ReadBudget.current().close(); // the request may now wait for long
        boolean isComplete = found.size() == messages.size() && scans.stream().allMatch(scan -> scan.first >= scan.end);
        var missing = new TreeSet<Integer>();
        for (var scan : scans) if (!scan.isReachable) missing.add(scan.partition);
        return new Result(messages, next, isComplete, scanned, missing);
    }
}
