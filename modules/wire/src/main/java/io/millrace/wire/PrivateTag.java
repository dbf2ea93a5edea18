package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The tagged fields that Millrace adds to Kafka's messages. Kafka, its clients and older releases ignore them.
///
/// A tag is either a whole operation, which a node runs instead of Kafka's request (`PrivateOperation`), or a
/// field that adds something to Kafka's own request or response. `OperationTableTest` fails for a tag that is
/// not classified as one of the two.
///
/// A tag without a comment is described by the class that encodes its contents, such as [LeaseField]. The numbers
/// are far above those that Kafka assigns, and never change. Some tags in different structures share a number; a
/// new tag gets a number of its own.
public enum PrivateTag {
    // Produce
    METADATA_INDEX(20_004),

    /// Marks a request whose records come from outside the cluster. They are checked like those of a client even
    /// if a node sends them. A node's own records are exempt from limits on size and schema.
    RELAYED(20_030),
    /// Appends nothing: a batch that the partition does not have yet is refused with `UNKNOWN_PRODUCER_ID`.
    ONLY_DUPLICATES(20_170),

    /// The records follow earlier records of their keys, so they say nothing about the sender's partitioner.
    WRITTEN_AGAIN(20_171),

    ORIGINAL_TIMESTAMP(20_000),
    REFUSED_AFTER_APPEND(20_001),

    // Fetch
    PRODUCER_SNAPSHOT(20_000),
    PURGE_POINT(20_001),
    SEGMENT_AGE(20_002),
    /// The consumer group for which the records are read, as text.
    READER_GROUP(20_143),
    /// The sender only looks at the records or counts them, so they do not count as consumed.
    SCAN(20_146),

    // ListOffsets, DeleteRecords
    DELAYED_RECORDS(20_000),
    OFFSET_LOOKUPS(20_150),
    DELETED_ON_REQUEST(20_096),
    RETENTION_PREVIEW(20_230),

    /// Asks each replica, also a follower, for the nanoseconds since a consumer last got records from it: an i64.
    UNREAD_TIME(20_131),

    // Metadata
    REDRIVE_CHECK(20_002),
    REDRIVE_ADDRESSEES(20_012),
    REDRIVE_FORMER_ID(20_023),
    TOPIC_OVERVIEW(20_080),
    REPLICA_COUNTS(20_081),
    SPLITS(20_140),
    /// Asks for this mark on the topics that get their records from another cluster.
    COPIED_TOPIC(20_083),
    /// Asks for this field in each topic: one byte, see `HonouredHeaders`. A user who may only write gets it too.
    HONOURED_HEADERS(20_084),

    // DeleteTopics
    /// Asks for this field in each topic whose last backup is incomplete. It has the reason, as text.
    BACKUP_PROBLEM(20_019),

    /// Also in DeleteRecords: nothing is deleted that the history in the object store should have, but lacks. The
    /// result of such a topic or partition has this mark, and `POLICY_VIOLATION`.
    IF_UNDOABLE(20_220),

    /// In each deleted topic that was saved in the store without a problem: until when, as an i64 of wall time.
    KEPT_UNTIL(20_221),

    // CreatePartitions
    /// Marks a topic that is to grow in key order.
    KEEP_ORDER(20_141),

    // ListGroups, DescribeGroups, OffsetFetch
    GROUP_POSITIONS(20_000),
    OWN_OFFSET(20_024),
    GENERATION(20_043),
    OTHER_READERS(20_050),
    CANDIDATE_GROUPS(20_144),
    SPLIT_WAITS(20_145),
    LISTED_COORDINATORS(20_180),
    DELETED_UNREAD(20_095),
    EMPTY_RANGE(20_097),
    /// Beside [#GROUP_POSITIONS]: the positions in views may be after the hidden records that follow them.
    SKIPS_HIDDEN(20_098),
    /// Asks the coordinator to bring the [#EMPTY_RANGE]s of a group up to date before it responds.
    SCAN_FIRST(20_094),
    /// The name of a topic. Groups that neither subscribe to it nor have offsets in it may be left out of the
    /// list.
    READERS_OF(20_082),

    // Heartbeat
    REJOIN(20_130),

    // ShareFetch, ShareAcknowledge
    LEASE(20_000),

    // DescribeShareGroupOffsets, AlterShareGroupOffsets
    DELIVERY_COUNTS(20_000),
    /// Asks for this instead of the counts, and marks the partitions in which the group has finished all records.
    FINISHED(20_155),
    DEAD_LETTER_TOPIC(20_051),
    TOPIC_USE(20_052),
    SKIPPED_END(20_010),
    SHARE_STATE(20_025),
    SHARE_CAPACITY(20_190),

    /// Their labels, with commas between them.
    IGNORED_HEADERS(20_053),

    // The requests and records of the share coordinator
    PROGRESS(20_000),
    RECORD_LOCK(20_001),

    // ListTransactions

    /// A step of the consistent cut for a backup, or its result, between nodes (`CutCodec`).
    CUT(20_018),

    // The requests about users and ACLs
    LAST_ADMINISTRATOR(20_001),
    ACCESS_QUESTION(20_003),

    // DescribeConfigs, IncrementalAlterConfigs
    /// A question about the owners of objects, its answer, or changes of owners (`OwnerCodec`).
    OWNERS(20_110),

    // OffsetCommit
    /// Marks a commit as an administrator's change, for the audit log and for `why`.
    OFFSET_RESET(20_111),

    // DescribeLogDirs
    BUILD_VERSION(20_000),
    BUILD_COMMIT(20_001),
    LOG_DIR_STATUS(20_000),
    HELD_RECORDS(20_000),
    COPIES(20_005),

    // DescribeQuorum
    /// Asks for this field in the response: what the cluster would survive (`ToleranceCodec`).
    FAULT_TOLERANCE(20_210),

    // ElectLeaders
    PARTITION_RECOVERY(20_001),

    // ListPartitionReassignments, which needs the right to describe the cluster
    BALANCE_PLAN(20_000),
    ACCESS_CONTROL(20_241),
    LINK_QUERY(20_021),

    /// A question about the object store, or its answer (`StorageCodec`).
    STORAGE(20_001),

    /// A request about links, or its answer (`LinkCodec`).
    LINK(20_020),

    // Metadata, DescribeCluster
    /// Asks for dedicated controllers among the brokers of the response.
    WITH_CONTROLLERS(20_070),
    /// The role of a node in such a response of DescribeCluster, as text; missing if the node has both roles.
    ONLY_ROLE(20_071),

    // DescribeCluster
    CLIENTS(20_040),
    CONDITIONS(20_041),
    READERS(20_042),
    KEYS(20_142),
    UNDO_OBSTACLE(20_222),
    ACCESS_STATE(20_240),
    MEMORY(20_360),

    /// Asks for DELETE among the authorized operations. It allows the deletion of every topic, but Kafka omits it.
    CLUSTER_DELETE(20_049),
    /// How the clock of a node differs from others, as text. Only in the response to [#WITH_CONTROLLERS].
    CLOCK_SKEW(20_099),
    /// The evidence against a demoted node, as text. Only in the response to [#WITH_CONTROLLERS].
    DEMOTION(20_090),
    /// Marks the responding node in such a response, if it is cut off from the metadata quorum.
    CUT_OFF(20_091);

    private final int number;

    PrivateTag(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Adds the field, and returns `message`.
    public <M extends Message> M add(byte[] contents, M message) {
        message.unknownTaggedFields().add(new RawTaggedField(number, contents));
        message.unknownTaggedFields().sort(Comparator.comparingInt(RawTaggedField::tag));
        return message;
    }

    /// Adds the field without contents, and returns `message`.
    public <M extends Message> M add(M message) {
        return add(new byte[0], message);
    }

    public boolean isIn(Message message) {
        return find(message).isPresent();
    }

    /// The contents of the field; empty if it is missing.
    public Optional<ByteBuffer> find(Message message) {
        return find(message, 0);
    }

    /// The contents of the field; empty if it is missing or too short.
    public Optional<ByteBuffer> find(Message message, int minBytes) {
        for (var field : message.unknownTaggedFields())
            if (field.tag() == number && field.size() >= minBytes) return Optional.of(ByteBuffer.wrap(field.data()));
        return Optional.empty();
    }

    /// The contents of the field as UTF-8; empty if it is missing.
    public Optional<String> findText(Message message) {
        return find(message).map(contents -> UTF_8.decode(contents).toString());
    }
}
