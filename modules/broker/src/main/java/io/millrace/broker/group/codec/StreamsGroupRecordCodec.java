package io.millrace.broker.group.codec;

import static io.millrace.broker.group.codec.GroupRecordFields.key;
import static io.millrace.broker.group.codec.GroupRecordFields.logRecord;
import static io.millrace.broker.group.codec.GroupRecordFields.newValue;
import static io.millrace.broker.group.codec.GroupRecordFields.readAssignment;
import static io.millrace.broker.group.codec.GroupRecordFields.readInts;
import static io.millrace.broker.group.codec.GroupRecordFields.readList;
import static io.millrace.broker.group.codec.GroupRecordFields.readPairs;
import static io.millrace.broker.group.codec.GroupRecordFields.readValue;
import static io.millrace.broker.group.codec.GroupRecordFields.writeInts;
import static io.millrace.broker.group.codec.GroupRecordFields.writePairs;

import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupMember.HeldTasks;
import io.millrace.coordinator.group.state.StreamsGroupMember.Profile;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord.HeldTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ProfileSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpoch;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologySet;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of streams groups (KIP-1071) in `__consumer_offsets`, in Kafka's format.
final class StreamsGroupRecordCodec {

    private static final int GROUP_METADATA = 17;
    private static final int MEMBER_METADATA = 19;
    private static final int TARGET_METADATA = 20;
    private static final int TARGET_MEMBER = 21;
    private static final int CURRENT_ASSIGNMENT = 22;
    private static final int TOPOLOGY = 23;

    private static final int VALIDATED_TOPOLOGY_TAG = 0;
    private static final int SETTINGS_TAG = 1;
    private static final int TASK_EPOCHS_TAG = 0;

    /// Kafka numbers them from 1.
    private static final List<ConsumerGroupMember.State> STATES = List.of(
            ConsumerGroupMember.State.STABLE, ConsumerGroupMember.State.REVOKING, ConsumerGroupMember.State.AWAITING);

    private StreamsGroupRecordCodec() {}

    static LogRecord encode(StreamsGroupRecord record, long timeMs) {
        return switch (record) {
            case StreamsEpochSet(var group, var value) ->
                logRecord(timeMs, key(GROUP_METADATA, group), value, StreamsGroupRecordCodec::value);
            case TopologySet(var group, var value) ->
                logRecord(timeMs, key(TOPOLOGY, group), value, TopologyCodec::encode);
            case ProfileSet(var group, var member, var value) ->
                logRecord(timeMs, key(MEMBER_METADATA, group, member), value, StreamsGroupRecordCodec::value);
            case TargetEpochSet(var group, var value) ->
                logRecord(timeMs, key(TARGET_METADATA, group), value, GroupRecordFields::assignmentValue);
            case TargetTasksSet(var group, var member, var value) ->
                logRecord(timeMs, key(TARGET_MEMBER, group, member), value, StreamsGroupRecordCodec::value);
            case HeldTasksSet(var group, var member, var value) ->
                logRecord(timeMs, key(CURRENT_ASSIGNMENT, group, member), value, StreamsGroupRecordCodec::value);
            case Ephemeral _ ->
                throw new IllegalArgumentException("this record is never written to the log: " + record);
        };
    }

    /// Returns the record, or empty if `type` is not a record type of streams groups.
    ///
    /// @param key positioned after the type
    static Optional<GroupRecord> decode(int type, KafkaFieldReader key, @Nullable ByteBuffer value) {
        if (type != GROUP_METADATA && (type < MEMBER_METADATA || type > TOPOLOGY)) return Optional.empty();
        var group = key.string(false);
        var in = readValue(value);
        return Optional.of(
                switch (type) {
                    case GROUP_METADATA -> new StreamsEpochSet(group, in == null ? null : readEpoch(in));
                    case MEMBER_METADATA ->
                        new ProfileSet(group, key.string(false), in == null ? null : readProfile(in));
                    case TARGET_METADATA -> new TargetEpochSet(group, in == null ? null : readAssignment(in));
                    case TARGET_MEMBER ->
                        new TargetTasksSet(
                                group, key.string(false), in == null ? null : readTasks(in, 0, new TreeMap<>()));
                    case CURRENT_ASSIGNMENT ->
                        new HeldTasksSet(group, key.string(false), in == null ? null : readHeld(in));
                    default -> new TopologySet(group, in == null ? null : TopologyCodec.decode(in));
                });
    }

    private static ByteBuffer value(StreamsEpoch epoch) {
        boolean isValidated = epoch.validatedTopology() != -1;
        var out = newValue().int32(epoch.number()).int64(epoch.topicsHash()).varint(isValidated ? 2 : 1);
        if (isValidated) out.tag(VALIDATED_TOPOLOGY_TAG, new KafkaFieldWriter().int32(epoch.validatedTopology()));
        return out.tag(SETTINGS_TAG, writePairs(new KafkaFieldWriter(), epoch.settings()))
                .toBuffer();
    }

    private static StreamsEpoch readEpoch(KafkaFieldReader in) {
        int number = in.int32();
        long hash = in.int64();
        var tags = in.tags();
        var validated = tags.get(VALIDATED_TOPOLOGY_TAG);
        var settings = tags.get(SETTINGS_TAG);
        return new StreamsEpoch(
                number,
                hash,
                validated == null ? -1 : new KafkaFieldReader(validated).int32(),
                settings == null ? Map.of() : readPairs(new KafkaFieldReader(settings)));
    }

    private static ByteBuffer value(Profile profile) {
        var out = newValue()
                .compactString(profile.instanceId())
                .compactString(profile.rack())
                .compactString(profile.client().id())
                .compactString(profile.client().host())
                .int32(profile.rebalanceTimeoutMs())
                .int32(profile.topologyEpoch())
                .compactString(profile.process());
        var endpoint = profile.endpoint();
        if (endpoint == null) out.int8(-1);
        else out.int8(1).compactString(endpoint.host()).int16(endpoint.port()).varint(0);
        return writePairs(out, profile.tags()).varint(0).toBuffer();
    }

    private static Profile readProfile(KafkaFieldReader in) {
        return new Profile(
                in.stringOrNull(true),
                in.stringOrNull(true),
                new GroupCommand.Client(in.string(true), in.string(true)),
                in.int32(),
                in.int32(),
                in.string(true),
                readEndpoint(in),
                readPairs(in));
    }

    private static @Nullable QueryEndpoint readEndpoint(KafkaFieldReader in) {
        if (in.int8() < 0) return null;
        var endpoint = new QueryEndpoint(in.string(true), in.int16() & 0xffff);
        in.skipTags();
        return endpoint;
    }

    private static ByteBuffer value(MemberTasks target) {
        return writeTasks(newValue(), target, Map.of()).varint(0).toBuffer();
    }

    private static ByteBuffer value(HeldTasks held) {
        var out = newValue().int32(held.epoch()).int32(held.previousEpoch()).int8(STATES.indexOf(held.state()) + 1);
        writeTasks(out, held.assigned(), held.activeSince());
        return writeTasks(out, held.revoking(), held.activeSince()).varint(0).toBuffer();
    }

    private static HeldTasks readHeld(KafkaFieldReader in) {
        int epoch = in.int32();
        int previousEpoch = in.int32();
        int state = in.int8();
        if (state < 1 || state > STATES.size())
            throw new IllegalArgumentException("unknown state of a member: " + state);
        var since = new TreeMap<StreamsTask, Integer>();
        return new HeldTasks(
                epoch,
                previousEpoch,
                STATES.get(state - 1),
                readTasks(in, epoch, since),
                readTasks(in, epoch, since),
                since);
    }

    private static KafkaFieldWriter writeTasks(
            KafkaFieldWriter out, MemberTasks tasks, Map<StreamsTask, Integer> activeSince) {
        writeRole(out, tasks.active(), activeSince);
        writeRole(out, tasks.standby(), Map.of());
        writeRole(out, tasks.warmup(), Map.of());
        return out;
    }

    /// @param since empty for tasks that are stored without epochs
    private static void writeRole(KafkaFieldWriter out, Set<StreamsTask> tasks, Map<StreamsTask, Integer> since) {
        var bySubtopology = StreamsTask.bySubtopology(tasks);
        out.arrayLength(bySubtopology.size());
        bySubtopology.forEach((id, partitions) -> {
            writeInts(out.compactString(id), partitions).varint(since.isEmpty() ? 0 : 1);
            if (since.isEmpty()) return;
            var epochs = partitions.stream()
                    .map(partition -> Objects.requireNonNull(since.get(new StreamsTask(id, partition))))
                    .toList();
            out.tag(TASK_EPOCHS_TAG, writeInts(new KafkaFieldWriter(), epochs));
        });
    }

    /// Adds the epochs of the active tasks to `activeSince`.
    private static MemberTasks readTasks(KafkaFieldReader in, int defaultEpoch, Map<StreamsTask, Integer> activeSince) {
        var active = readRole(in, defaultEpoch);
        activeSince.putAll(active);
        return new MemberTasks(
                active.keySet(),
                readRole(in, defaultEpoch).keySet(),
                readRole(in, defaultEpoch).keySet());
    }

    private static Map<StreamsTask, Integer> readRole(KafkaFieldReader in, int defaultEpoch) {
        var since = new TreeMap<StreamsTask, Integer>();
        for (int left = in.arrayLength(true); left > 0; left--) {
            var id = in.string(true);
            int[] partitions = readInts(in);
            var tag = in.tag(TASK_EPOCHS_TAG);
            var epochs = tag == null ? List.<Integer>of() : readList(tag, tag::int32);
            for (int i = 0; i < partitions.length; i++)
                since.put(new StreamsTask(id, partitions[i]), i < epochs.size() ? epochs.get(i) : defaultEpoch);
        }
        return since;
    }
}
