package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/// What `millrace topic restore` has to know about a deletion.
///
/// @param predecessor an earlier topic of this name that comes back with this topic; else `Uuid.ZERO_UUID`
/// @param leaderEpoch the highest of all partitions
/// @param clockMs     on the [StoreClock]
public record Deletion(
        Kind kind, Uuid topic, String name, Uuid predecessor, int leaderEpoch, long clockMs, Saved saved) {

    /// For this time after a deletion, a new topic of the same name counts as the work of clients that still run.
    private static final long AFTERMATH_MS = Duration.ofHours(1).toMillis();

    /// Readers and committers are encoded as one list, with this between them: no group with members has that
    /// name.
    private static final String SEPARATOR = "";

    /// Encoded by position; append new values at the end.
    public enum Kind {
        TOPIC,
        DELAYED_RECORDS
    }

    /// The state just before the deletion.
    ///
    /// @param backupWallMs of the backup that was taken for it; 0 if there is none
    /// @param ends         the end offset of each partition whose leader has told it
    /// @param readers      the groups that had members
    /// @param committers   the consumer groups that had offsets, with or without members
    /// @param areCommittersKnown false below [ClusterLevel#PAUSED_FETCHES]
    /// @param problem      why something may not be saved; empty if all is
    /// @param partitioner  its setting, if the topic has declared one or has grown in key order; else empty
    public record Saved(
            long wallMs,
            long backupWallMs,
            int partitions,
            SortedMap<Integer, Long> ends,
            List<String> readers,
            List<String> committers,
            boolean areCommittersKnown,
            String problem,
            String partitioner) {

        /// The metadata keeps no more readers, and no more committers.
        public static final int MAX_GROUPS = 200;

        /// Whether a group is known to have had no offsets.
        public boolean hadNoOffsets(String group) {
            return areCommittersKnown
                    && problem.isEmpty()
                    && committers.size() < MAX_GROUPS
                    && !committers.contains(group);
        }

        /// Whether a group is known to have read the topic.
        public boolean wasReadBy(String group) {
            return readers.contains(group) || committers.contains(group);
        }
    }

    public boolean isRecent(ClusterImage image) {
        return image.remoteLogs().clock().nowMs() - clockMs < AFTERMATH_MS;
    }

    public void write(FieldWriter out) {
        out.choice(kind, List.of(Kind.values()));
        out.uuid(topic);
        out.text(name);
        out.uuid(predecessor);
        out.number(leaderEpoch);
        out.number(clockMs);
        out.number(saved.wallMs());
        out.number(saved.backupWallMs());
        out.number(saved.partitions());
        out.map(saved.ends(), index -> out.number(index), out::number);
        var groups = new ArrayList<>(saved.readers());
        if (saved.areCommittersKnown()) groups.add(SEPARATOR);
        groups.addAll(saved.committers());
        out.list(groups, out::text);
        out.text(saved.problem());
        out.text(saved.partitioner());
    }

    public static Deletion read(FieldReader in) {
        return new Deletion(
                in.choice(List.of(Kind.values())),
                in.uuid(),
                in.text(),
                in.uuid(),
                in.number(),
                in.longNumber(),
                readSaved(in));
    }

    private static Saved readSaved(FieldReader in) {
        long wallMs = in.longNumber();
        long backupWallMs = in.longNumber();
        int partitions = in.number();
        SortedMap<Integer, Long> ends = in.map(in::number, in::longNumber);
        List<String> groups = in.list(in::text);
        var readers =
                groups.stream().takeWhile(group -> !group.equals(SEPARATOR)).toList();
        var committers = groups.stream().skip(readers.size() + 1L).toList();
        return new Saved(
                wallMs,
                backupWallMs,
                partitions,
                ends,
                readers,
                committers,
                groups.contains(SEPARATOR),
                in.text(),
                in.text());
    }
}
