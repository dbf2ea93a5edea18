package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.LinkRecord;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.NodeRoles;
import io.millrace.model.access.Client;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes and decodes metadata records for the metadata log, compatibly across releases.
///
/// A list is its count, followed by the records. A record is its type, its version, the length of its body, and
/// its body. The layout of a version never changes: a new field needs a new version, and old versions remain
/// readable. Unknown types and versions are an error, because a node that skipped a record would have a different
/// image.
public final class MetadataRecordCodec {

    private static final int LAST_TYPE = 55;

    /// The version of [PartitionCreated] and [PartitionChanged] with a reassignment.
    private static final int REASSIGNMENT_VERSION = 3;

    /// The same with a [Verification] too.
    private static final int VERIFICATION_VERSION = 4;

    /// The version of [NodeRegistered] for a node with only one role.
    private static final int ROLES_VERSION = 3;

    /// The version of [NodeRegistered] with the roles and the size of the heap.
    private static final int HEAP_VERSION = 4;

    /// The same with a [Demotion] too.
    private static final int DEMOTION_VERSION = 5;

    private MetadataRecordCodec() {}

    /// @throws IllegalArgumentException when a text cannot be written as UTF-8
    public static byte[] encode(List<MetadataRecord> records) {
        var out = new FieldWriter();
        var body = new FieldWriter();
        out.list(records, record -> write(record, body, out));
        return out.toBytes();
    }

    /// Decodes a list of records from all of `bytes`, from position to limit.
    ///
    /// @throws UnreadableRecordException when the bytes are invalid, or were written by a newer release
    public static List<MetadataRecord> decode(ByteBuffer bytes) {
        var in = new FieldReader(bytes.slice());
        var records = in.list(() -> read(in));
        if (!in.isAtEnd()) throw new UnreadableRecordException("unexpected bytes after the last record");
        return List.copyOf(records);
    }

    /// Joins encoded lists of records to one list, without decoding the records.
    public static byte[] concat(List<ByteBuffer> lists) {
        var bodies = lists.stream().map(ByteBuffer::slice).toList();
        long count = 0;
        for (var body : bodies) count += new FieldReader(body).count();
        var out = new FieldWriter();
        out.count(count);
        bodies.forEach(out::append);
        return out.toBytes();
    }

    /// @param body a buffer to reuse
    private static void write(MetadataRecord record, FieldWriter body, FieldWriter out) {
        body.clear();
        int type = writeBody(record, body);
        out.unsignedByte(type);
        out.unsignedByte(version(record, type));
        out.nested(body);
    }

    private static int version(MetadataRecord record, int type) {
        return switch (record) {
            case PartitionCreated created -> version(created.state());
            case PartitionChanged changed -> version(changed.state());
            case NodeRegistered(var node) when !node.demotion().equals(Demotion.NONE) -> DEMOTION_VERSION;
            case NodeRegistered(var node) when node.heapBytes() > 0 -> HEAP_VERSION;
            case NodeRegistered(var node) when node.roles() != NodeRoles.COMBINED -> ROLES_VERSION;
            default -> version(type);
        };
    }

    /// Partitions are written without the fields that they do not use. So releases that do not know these fields
    /// read them, and compute the same hash of the image.
    private static int version(PartitionState state) {
        if (!state.verification().equals(Verification.NONE)) return VERIFICATION_VERSION;
        return state.isReassigning() ? REASSIGNMENT_VERSION : 2;
    }

    /// The version in which records of a type are written, unless they need more fields. When it is
    /// increased, [ImageHashed] needs a new version too, and its old versions must be read as
    /// [ImageHashed#UNKNOWN_HASH], because the hash covers encoded records.
    private static int version(int type) {
        return switch (type) {
            case 2, 4, 5 -> 2;
            default -> 1;
        };
    }

    private static void write(PartitionState state, FieldWriter out) {
        int version = version(state);
        if (version >= REASSIGNMENT_VERSION) ValueCodecs.writeWithMove(state, out);
        else ValueCodecs.write(state, out);
        if (version == VERIFICATION_VERSION) ValueCodecs.write(state.verification(), out);
    }

    /// Returns the record's type id. Type ids are never reused.
    private static int writeBody(MetadataRecord record, FieldWriter out) {
        return switch (record) {
            case ClusterCreated(var clusterId) -> {
                out.text(clusterId);
                yield 1;
            }
            case NodeRegistered(var node) -> {
                ValueCodecs.write(node, out);
                int version = version(record, 2);
                if (version >= ROLES_VERSION) ValueCodecs.write(node.roles(), out);
                if (version >= HEAP_VERSION) out.number(node.heapBytes());
                if (version >= DEMOTION_VERSION) ValueCodecs.write(node.demotion(), out);
                yield 2;
            }
            case TopicCreated(var topic, var name) -> {
                out.uuid(topic);
                out.text(name);
                yield 3;
            }
            case PartitionCreated(var topic, int index, var state) -> {
                out.uuid(topic);
                out.count(index);
                write(state, out);
                yield 4;
            }
            case PartitionChanged(var topic, int index, var state) -> {
                out.uuid(topic);
                out.count(index);
                write(state, out);
                yield 5;
            }
            case TopicDeleted(var topic) -> {
                out.uuid(topic);
                yield 6;
            }
            case ConfigSet(var resource, var name, var value) -> {
                ValueCodecs.write(resource, out);
                out.text(name);
                out.text(value);
                yield 7;
            }
            case ConfigUnset(var resource, var name) -> {
                ValueCodecs.write(resource, out);
                out.text(name);
                yield 8;
            }
            case QuotaSet(var entity, var name, double limit) -> {
                ValueCodecs.write(entity, out);
                out.text(name);
                out.doubleNumber(limit);
                yield 9;
            }
            case QuotaUnset(var entity, var name) -> {
                ValueCodecs.write(entity, out);
                out.text(name);
                yield 10;
            }
            case ScramSet(var user, var credential) -> {
                ValueCodecs.write(user, out);
                ValueCodecs.write(credential, out);
                yield 11;
            }
            case ScramUnset(var user) -> {
                ValueCodecs.write(user, out);
                yield 12;
            }
            case AclAdded(var id, var acl) -> {
                out.uuid(id);
                AclCodec.write(acl, out);
                yield 13;
            }
            case AclRemoved(var id) -> {
                out.uuid(id);
                yield 14;
            }
            case ProducerIdsAllocated(int node, long end) -> {
                out.number(node);
                out.number(end);
                yield 15;
            }
            case FeatureLevelSet(var feature, short level) -> {
                out.text(feature);
                out.number(level);
                yield 16;
            }
            case TopicTombstone(var topic) -> {
                out.uuid(topic);
                yield 17;
            }
            case NodeRemoved(int id) -> {
                out.number(id);
                yield 18;
            }
            case NodeIdAllocated(int id) -> {
                out.number(id);
                yield 19;
            }
            case VotersChanged(var voters) -> {
                ValueCodecs.ids(voters, out);
                yield 20;
            }
            case ImageHashed(long hash) -> {
                out.number(hash);
                yield 21;
            }
            case DiskQuotaExceeded(var prefix, boolean isExceeded) -> {
                out.text(prefix);
                out.flag(isExceeded);
                yield 22;
            }
            case DelegationTokenSet(var token) -> {
                ValueCodecs.write(token, out);
                if (token.groups().isEmpty()) yield 23;
                out.list(token.groups(), out::text);
                yield 47;
            }
            case MetadataRecord.SessionRevoked(var id, long expiryMs) -> {
                out.uuid(id);
                out.number(expiryMs);
                yield 48;
            }
            case MetadataRecord.SessionExpired(var id) -> {
                out.uuid(id);
                yield 49;
            }
            case MetadataRecord.AccessControlSet(var mode) -> {
                mode.write(out);
                yield 50;
            }
            case MetadataRecord.UserFollowed(var name) -> {
                out.text(name);
                yield 51;
            }
            case DelegationTokenRemoved(var id) -> {
                out.uuid(id);
                yield 24;
            }
            case ViewCreated(var view) -> {
                ValueCodecs.write(view, out);
                yield 25;
            }
            case ViewDeleted(var id) -> {
                out.uuid(id);
                yield 26;
            }
            case ViewCreatorSet(var id, var creator) -> {
                out.uuid(id);
                out.text(creator.principal());
                out.text(creator.host());
                yield 27;
            }
            case DeadLetterSourcesSet(var id, var sources) -> {
                out.uuid(id);
                ProvenanceCodec.write(sources, out);
                yield 28;
            }
            case RemoteLogSet(var partition, var log) -> {
                ValueCodecs.write(partition, out);
                RemoteLogCodec.write(log, out);
                yield 29;
            }
            case StoreClockSet(var clock) -> {
                RemoteLogCodec.write(clock, out);
                yield 30;
            }
            case TopicFollowed(var topic) -> {
                out.uuid(topic);
                yield 31;
            }
            case RestoringSet(boolean isRestoring) -> {
                out.flag(isRestoring);
                yield 32;
            }
            case EpochsSkipped(int gap, int minEpoch) -> {
                out.number(gap);
                out.number(minEpoch);
                yield 41;
            }
            case Forked(var fork) -> {
                fork.write(out);
                yield 42;
            }
            case RecoveryIndexSet(long index) -> {
                out.number(index);
                yield 33;
            }
            case BackupAwaited(var topic, boolean isAwaited) -> {
                out.uuid(topic);
                out.flag(isAwaited);
                yield 34;
            }
            case MetadataRecord.TopicLockSet(var lock, boolean isHeld) -> {
                lock.write(out);
                out.flag(isHeld);
                yield 44;
            }
            case MetadataRecord.DeletionRecorded(var deletion) -> {
                deletion.write(out);
                yield 45;
            }
            case MetadataRecord.SplitChanged(var topic, var split) -> {
                out.uuid(topic);
                out.bytes(split.toBytes());
                yield 46;
            }
            case MetadataRecord.OwnerSet(var object, var ownership) -> {
                OwnerCodec.write(object, out);
                out.optional(ownership, value -> OwnerCodec.write(value, out));
                yield 43;
            }
            case MetadataRecord.TokenIdsSet(var ids) -> {
                out.uuid(ids.current());
                out.uuid(ids.next());
                ValueCodecs.ids(ids.recipients(), out);
                yield 55;
            }
            case LinkRecord link -> LinkRecordCodec.writeBody(link, out);
        };
    }

    private static MetadataRecord read(FieldReader in) {
        int type = in.unsignedByte();
        int version = in.unsignedByte();
        var body = in.nested();
        if (type >= 1 && type <= LAST_TYPE && (version < 1 || version > lastVersion(type)))
            throw UnreadableRecordException.ofNewerRelease(
                    "a metadata record of type %d has version %d".formatted(type, version));
        var record =
                version == 1 && version(type) > 1 ? LegacyRecordCodecs.read(type, body) : readBody(type, version, body);
        if (!body.isAtEnd())
            throw new UnreadableRecordException(
                    "a metadata record of type " + type + " has unexpected bytes after its fields");
        return record;
    }

    /// The newest version that this release reads.
    private static int lastVersion(int type) {
        return switch (type) {
            case 2 -> DEMOTION_VERSION;
            case 4, 5 -> VERIFICATION_VERSION;
            default -> version(type);
        };
    }

    private static Node node(int version, FieldReader in) {
        var node = ValueCodecs.node(in);
        if (version >= ROLES_VERSION) node = node.withRoles(ValueCodecs.roles(in));
        if (version >= HEAP_VERSION) node = node.withHeap(in.longNumber());
        return version >= DEMOTION_VERSION ? node.withDemotion(ValueCodecs.demotion(in)) : node;
    }

    private static PartitionState state(int version, FieldReader in) {
        var state = version >= REASSIGNMENT_VERSION ? ValueCodecs.stateWithMove(in) : ValueCodecs.state(in);
        return version == VERIFICATION_VERSION ? state.with(ValueCodecs.verification(in)) : state;
    }

    private static MetadataRecord readBody(int type, int version, FieldReader in) {
        return switch (type) {
            case 1 -> new ClusterCreated(in.text());
            case 2 -> new NodeRegistered(node(version, in));
            case 3 -> new TopicCreated(in.uuid(), in.text());
            case 4 -> new PartitionCreated(in.uuid(), in.unsignedNumber(), state(version, in));
            case 5 -> new PartitionChanged(in.uuid(), in.unsignedNumber(), state(version, in));
            case 6 -> new TopicDeleted(in.uuid());
            case 7 -> new ConfigSet(ValueCodecs.resource(in), in.text(), in.text());
            case 8 -> new ConfigUnset(ValueCodecs.resource(in), in.text());
            case 9 -> new QuotaSet(ValueCodecs.quotaEntity(in), in.keyword(), in.doubleNumber());
            case 10 -> new QuotaUnset(ValueCodecs.quotaEntity(in), in.text());
            case 11 -> new ScramSet(ValueCodecs.scramUser(in), ValueCodecs.scramCredential(in));
            case 12 -> new ScramUnset(ValueCodecs.scramUser(in));
            case 13 -> new AclAdded(in.uuid(), AclCodec.acl(in));
            case 14 -> new AclRemoved(in.uuid());
            case 15 -> new ProducerIdsAllocated(in.number(), in.longNumber());
            case 16 -> featureLevel(in.text(), in.number());
            case 17 -> new TopicTombstone(in.uuid());
            case 18 -> new NodeRemoved(in.number());
            case 19 -> new NodeIdAllocated(in.number());
            case 20 -> new VotersChanged(ValueCodecs.ids(in));
            case 21 -> new ImageHashed(in.longNumber());
            case 22 -> new DiskQuotaExceeded(in.text(), in.flag());
            case 23 -> new DelegationTokenSet(ValueCodecs.delegationToken(in));
            case 24 -> new DelegationTokenRemoved(in.uuid());
            case 25 -> new ViewCreated(ValueCodecs.view(in));
            case 26 -> new ViewDeleted(in.uuid());
            case 27 -> new ViewCreatorSet(in.uuid(), new Client(in.text(), in.text()));
            case 28 -> new DeadLetterSourcesSet(in.uuid(), ProvenanceCodec.sources(in));
            case 29 -> new RemoteLogSet(ValueCodecs.partitionId(in), RemoteLogCodec.log(in));
            case 30 -> new StoreClockSet(RemoteLogCodec.clock(in));
            case 31 -> new TopicFollowed(in.uuid());
            case 32 -> new RestoringSet(in.flag());
            case 33 -> new RecoveryIndexSet(in.longNumber());
            case 34 -> new BackupAwaited(in.uuid(), in.flag());
            case 35, 36, 37, 38, 39, 40 -> LinkRecordCodec.readBody(type, in);
            case 41 -> new EpochsSkipped(in.number(), in.number());
            case 42 -> new Forked(Fork.read(in));
            case 43 -> new MetadataRecord.OwnerSet(OwnerCodec.object(in), in.optional(() -> OwnerCodec.ownership(in)));
            case 44 -> new MetadataRecord.TopicLockSet(TopicLock.read(in), in.flag());
            case 45 -> new MetadataRecord.DeletionRecorded(Deletion.read(in));
            case 46 -> new MetadataRecord.SplitChanged(in.uuid(), ValueCodecs.split(in));
            case 47 -> new DelegationTokenSet(ValueCodecs.delegationToken(in).withGroups(in.list(in::text)));
            case 48 -> new MetadataRecord.SessionRevoked(in.uuid(), in.longNumber());
            case 49 -> new MetadataRecord.SessionExpired(in.uuid());
            case 50 -> new MetadataRecord.AccessControlSet(AccessControlMode.read(in));
            case 51 -> new MetadataRecord.UserFollowed(in.text());
            case 55 -> new MetadataRecord.TokenIdsSet(new TokenIds(in.uuid(), in.uuid(), ValueCodecs.ids(in)));
            default -> throw UnreadableRecordException.ofNewerRelease("there is a metadata record of type " + type);
        };
    }

    /// @throws UnreadableRecordException when this release does not support the level of the cluster
    private static FeatureLevelSet featureLevel(String feature, int level) {
        return feature.equals(ClusterLevel.FEATURE)
                ? new FeatureLevelSet(feature, ClusterLevel.of(level).number())
                : new FeatureLevelSet(feature, (short) level);
    }
}
