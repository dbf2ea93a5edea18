package io.millrace.sim.workload;

import io.millrace.checker.Checker;
import io.millrace.checker.Event;
import io.millrace.checker.Findings;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Records what all clients of one topic have sent and received, and checks it as it happens.
public final class TopicHistory {

    /// The position of a record.
    public record RecordPosition(int partition, long offset) {}

    /// Everything below offset `before` was deleted by `acknowledgedNs`.
    private record Deletion(long before, long acknowledgedNs) {}

    private final TopicSpec spec;
    private final Uuid id;
    private final List<String> clientNames = new ArrayList<>();
    private final Findings findings;
    private final Checker checker;
    private final Map<Integer, Deletion> deletions = new HashMap<>();
    private final Map<Integer, Long> endOffsets = new HashMap<>();
    private final Map<Integer, Long> finalEnds = new HashMap<>();
    private final RetentionModel retentionModel;
    private final TopicConfigModel configModel;
    private final SimulationContext simulation;
    private final Set<Long> retainedIds = new HashSet<>();
    private final Set<RecordPosition> positions = new LinkedHashSet<>();
    private final List<Runnable> finalChecks = new ArrayList<>();
    private final List<Runnable> closeListeners = new ArrayList<>();
    private int partitions;
    private boolean hasTransactions;
    private boolean isNameShared;
    private boolean isDeletionRequested;
    private boolean isClosed;

    /// @param id the id of the topic, which exists
    public TopicHistory(SimulationContext simulation, TopicSpec spec, Uuid id) {
        this.simulation = simulation;
        this.spec = spec;
        this.retentionModel = new RetentionModel(spec);
        this.configModel = new TopicConfigModel(spec.settings());
        this.id = id;
        this.partitions = spec.partitions();
        this.findings = new Findings(simulation.eventQueue().nowNs());
        this.checker = new Checker(findings, clientNames);
    }

    public TopicSpec spec() {
        return spec;
    }

    public SimulationContext simulation() {
        return simulation;
    }

    public String topic() {
        return spec.name();
    }

    public Uuid id() {
        return id;
    }

    public int partitions() {
        return partitions;
    }

    /// Registers a client; returns its number for [#addEvent].
    public int registerClient(String name) {
        clientNames.add(name);
        return clientNames.size() - 1;
    }

    /// The topic has more partitions.
    void onPartitionsAdded(int now) {
        partitions = now;
    }

    /// From now on consumers read with `read_committed`.
    public void enableTransactions() {
        hasTransactions = true;
    }

    public boolean hasTransactions() {
        return hasTransactions;
    }

    /// Other topics have the same name before or after this one, so requests by name may reach one of them.
    public void setNameShared() {
        isNameShared = true;
    }

    boolean isNameShared() {
        return isNameShared;
    }

    /// The deletion of the topic was requested. Its clients go on for a while.
    public void onDeletionRequested() {
        isDeletionRequested = true;
    }

    public boolean isDeletionRequested() {
        return isDeletionRequested;
    }

    /// The topic was deleted, and its clients have stopped.
    public void close() {
        isClosed = true;
        closeListeners.forEach(Runnable::run);
    }

    /// Runs `action` when the topic is deleted.
    public void onClose(Runnable action) {
        closeListeners.add(action);
    }

    boolean isClosed() {
        return isClosed;
    }

    /// The offset after the last record that a client has read or written.
    public long endOffset(int partition) {
        return endOffsets.getOrDefault(partition, 0L);
    }

    /// The same for all partitions with records.
    public Map<Integer, Long> endOffsets() {
        return Map.copyOf(endOffsets);
    }

    public void addEvent(int client, Event event) {
        if (isClosed) return;
        if (event instanceof Event.Acked(var _, int partition, var _, long offset))
            endOffsets.merge(partition, offset + 1, Math::max);
        if (event instanceof Event.Read(var _, int partition, var _, long offset))
            endOffsets.merge(partition, offset + 1, Math::max);
        if (event instanceof Event.Kept(var _, int partition, long recordId, long offset)) {
            retainedIds.add(recordId);
            positions.add(new RecordPosition(partition, offset));
        }
        if (event instanceof Event.EndReached(var _, int partition, long end))
            finalEnds.merge(partition, end, Math::max);
        retentionModel.onEvent(event);
        checker.onEvent(client, event);
        check();
    }

    /// The valid config values, according to the acknowledged changes.
    TopicConfigModel configModel() {
        return configModel;
    }

    /// Which records may be deleted.
    public RetentionModel retentionModel() {
        return retentionModel;
    }

    /// Whether a consumer may have missed this record because a replica has deleted it.
    public boolean mayBeDeleted(RecordPosition position) {
        return retentionModel.mayBeGone(
                position.partition(), position.offset(), simulation.eventQueue().nowNs());
    }

    /// DeleteRecords was acknowledged for everything before the offset.
    void onDeleted(int partition, long before) {
        var deletion = new Deletion(before, simulation.eventQueue().nowNs());
        deletions.merge(partition, deletion, (one, other) -> one.before() < other.before() ? other : one);
    }

    /// Checks a record that was read by a request sent at `requestNs`: acknowledged deletions must not be
    /// undone.
    void checkNotDeleted(int partition, long offset, long requestNs) {
        var deletion = deletions.get(partition);
        if (deletion == null || offset >= deletion.before() || requestNs < deletion.acknowledgedNs()) return;
        throw new InvariantViolation(
                "R1",
                "%s-%d returned offset %d, but everything before %d was deleted"
                        .formatted(topic(), partition, offset, deletion.before()));
    }

    /// Whether the topic has the record at the end of the run.
    public boolean hasRecord(long recordId) {
        return retainedIds.contains(recordId);
    }

    /// Whether a partition is known to end before `offset` at the end of the run.
    public boolean endsBefore(int partition, long offset) {
        return finalEnds.getOrDefault(partition, Long.MAX_VALUE) < offset;
    }

    /// The positions of all records at the end of the run.
    public Set<RecordPosition> positions() {
        return Collections.unmodifiableSet(positions);
    }

    /// Runs `check` after the last event.
    public void addFinalCheck(Runnable check) {
        finalChecks.add(check);
    }

    /// Makes the final checks. Called after the last event.
    public void finish() {
        for (var gone : retentionModel.possibleDeletions(simulation.eventQueue().nowNs())) checker.onEvent(0, gone);
        checker.finish();
        check();
        finalChecks.forEach(Runnable::run);
    }

    /// The number of acknowledged records.
    long acknowledgedRecords() {
        return checker.ackedRecords();
    }

    private void check() {
        if (findings.isEmpty()) return;
        throw new InvariantViolation(
                findings.invariants().getFirst(), spec + ": " + String.join("\n", findings.lines()));
    }
}
