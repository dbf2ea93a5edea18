package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Seeds;
import io.millrace.model.Split;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.MirrorState;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the encoding of every record with stored bytes, and decodes random bytes.
@Tag("seeds")
class MetadataRecordCodecTest {

    private static final String RELEASE_TO_START =
            ", which only newer releases of Millrace can read; start this node with the newest release that its cluster has run";

    private static final Uuid ID = new Uuid(0x0102030405060708L, 0x1112131415161718L);
    private static final QuotaEntity ANNA = new QuotaEntity(new TreeMap<>(Map.of("user", "anna", "client-id", "")));
    private static final ScramUser BELA = new ScramUser("bela", "SCRAM-SHA-512");
    private static final Acl ANNA_MAY_WRITE_ORDERS = new Acl(
            ResourcePattern.of(ResourceType.TOPIC, "orders"), "User:anna", "*", Operation.WRITE, Permission.ALLOW);
    private static final Endpoint ENDPOINT = new Endpoint("PLAINTEXT", "127.0.0.1", 9092, "PLAINTEXT");

    /// One record of each type with its encoding. Lines may be added. When an encoding changes, move the old line
    /// to [#FORMER].
    private static final List<Map.Entry<MetadataRecord, String>> GOLDEN = List.of(
            Map.entry(new ClusterCreated("c-1"), "01010403632d31"),
            Map.entry(
                    new NodeRegistered(
                            new Node(3, ID, new Uuid(1, 2), "rack-a", List.of(ENDPOINT), NodeState.RESIGNED)),
                    "02024b0601020304050607081112131415161718" + "00000000000000010000000000000002"
                            + "067261636b2d610109504c41494e54455854093132372e302e302e31888e0109504c41494e5445585402"),
            Map.entry(new TopicCreated(ID, "orders"), "030117010203040506070811121314151617180" + "66f7264657273"),
            Map.entry(
                    new PartitionCreated(
                            ID, 5, new PartitionState(List.of(1, 2, 300), List.of(2), List.of(1), 2, 7, 9)),
                    "04021d0102030405060708111213141516171805" + "0302" + "04d804" + "0104" + "0102" + "040e12"),
            Map.entry(
                    new PartitionChanged(ID, 200, PartitionState.ofReplicas(List.of(1))),
                    "05021a01020304050607081112131415161718c801" + "0102" + "0102" + "00" + "020000"),
            Map.entry(
                    new PartitionChanged(
                            ID,
                            200,
                            new PartitionState(
                                    List.of(3, 1),
                                    List.of(1),
                                    List.of(),
                                    1,
                                    7,
                                    9,
                                    new ReplicaMove(List.of(1), List.of(1)))),
                    "05031f01020304050607081112131415161718c801" + "020602" + "0102" + "00" + "020e12" + "0102"
                            + "0102"),
            Map.entry(new TopicDeleted(ID), "06011001020304050607081112131415161718"),
            Map.entry(new TopicTombstone(ID), "11011001020304050607081112131415161718"),
            Map.entry(
                    new ConfigSet(ConfigResource.topic("orders"), "retention.ms", "-1"),
                    "07011802066f72646572730c726574656e74696f6e2e6d73022d31"),
            Map.entry(new ConfigUnset(ConfigResource.ALL_BROKERS, "x"), "080104040" + "00178"),
            Map.entry(
                    new QuotaSet(ANNA, "request_percentage", 12.5),
                    "09013102" + "09636c69656e742d6964000475736572" + "04616e6e61"
                            + "12726571756573745f70657263656e74616765" + "4029000000000000"),
            Map.entry(new QuotaUnset(ANNA, "q"), "0a01180209636c69656e742d696400047573657204616e6e610171"),
            Map.entry(
                    new ScramSet(BELA, new ScramCredential("c2FsdA==", "c3Q=", "c2U=", 4096)),
                    "0b0128" + "0462656c61" + "0d534352414d2d5348412d353132" + "0863324673" + "64413d3d" + "0463335"
                            + "13d" + "04633255" + "3d" + "8040"),
            Map.entry(new ScramUnset(BELA), "0c0113" + "0462656c61" + "0d534352414d2d5348412d353132"),
            Map.entry(
                    new AclAdded(ID, ANNA_MAY_WRITE_ORDERS),
                    "0d0127" + "01020304050607081112131415161718" + "02066f7264657273" + "0309557365723a616e6e61"
                            + "012a" + "0403"),
            Map.entry(new AclRemoved(ID), "0e011001020304050607081112131415161718"),
            Map.entry(new ProducerIdsAllocated(-1, 1_000_000), "0f0104018089" + "7a"),
            Map.entry(
                    new FeatureLevelSet("metadata.version", (short) 1),
                    "100112" + "106d657461646174612e76657273696f6e" + "02"),
            Map.entry(new NodeRemoved(3), "12010106"),
            Map.entry(new NodeIdAllocated(4), "13010108"),
            Map.entry(new VotersChanged(List.of(1, 2, 300)), "1401050302" + "04d804"),
            Map.entry(new ImageHashed(-77), "1501029901"),
            Map.entry(new DiskQuotaExceeded("acme.", true), "160107" + "0561636d652e" + "01"),
            Map.entry(
                    new DelegationTokenSet(new DelegationToken(
                            ID,
                            "User:anna",
                            "User:bela",
                            List.of("User:cleo"),
                            new DelegationToken.Times(1_000, 2_000, 3_000))),
                    "170135" + "01020304050607081112131415161718" + "09557365723a616e6e61" + "09557365723a62656c61"
                            + "0109557365723a636c656f" + "d00f" + "a01f" + "f02e"),
            Map.entry(
                    new DelegationTokenSet(new DelegationToken(
                            ID, "a", "b", List.of(), new DelegationToken.Times(1, 2, 3), List.of("c"))),
                    "2f011b010203040506070811121314151617180161016200020406010163"),
            Map.entry(
                    new MetadataRecord.TokenIdsSet(new TokenIds(ID, Uuid.ZERO_UUID, List.of())),
                    "370121" + "01020304050607081112131415161718" + "00".repeat(17)),
            Map.entry(new MetadataRecord.SessionRevoked(ID, 1), "3001110102030405060708111213141516171802"),
            Map.entry(
                    new MetadataRecord.AccessControlSet(AccessControlMode.WITH_ADMIN),
                    "32010d02010a557365723a61646d696e"),
            Map.entry(new MetadataRecord.UserFollowed("a"), "3301020161"),
            Map.entry(new MetadataRecord.SessionExpired(ID), "31011001020304050607081112131415161718"),
            Map.entry(new DelegationTokenRemoved(ID), "18011001020304050607081112131415161718"),
            Map.entry(
                    new ViewCreated(new TopicView("eu", ID, new Uuid(1, 2), TopicViewTest.filter("a = 'b'"))),
                    "19012b" + "01020304050607081112131415161718" + "026575" + "00000000000000010000000000000002"
                            + "0761203d20276227"),
            Map.entry(new ViewDeleted(ID), "1a011001020304050607081112131415161718"),
            Map.entry(
                    new ViewCreatorSet(ID, new Client("U:a", "h")),
                    "1b011601020304050607081112131415161718" + "03553a61" + "0168"),
            Map.entry(
                    new MetadataRecord.RemoteLogSet(
                            new PartitionId(ID, 0),
                            new RemoteLog(
                                    1,
                                    5,
                                    new ManifestSummary(
                                            new ObjectRef(new ObjectId(3, -1), 100, 7),
                                            new OffsetRange(4, 10),
                                            3,
                                            1,
                                            50,
                                            new ManifestSummary.Oldest(10, 50, 20),
                                            new ManifestSummary.Compaction(4, 50, 20, 30)))),
                    "1d012401020304050607081112131415161718" + "00" + "020a01" + "0601640e" + "080c060264" + "146428"
                            + "0864283c"),
            Map.entry(new MetadataRecord.StoreClockSet(new StoreClock(3, 2, 1)), "1e0103060402"),
            Map.entry(new MetadataRecord.TopicFollowed(ID), "1f011001020304050607081112131415161718"),
            Map.entry(new MetadataRecord.RestoringSet(true), "20010101"),
            Map.entry(
                    new MetadataRecord.LinkSet(LinkSamples.LINK),
                    "230137" + "00000000000000010000000000000002016c03613a310102742a010175017001"
                            + "012a000100080a01016b01760163017301000c0e010172"),
            Map.entry(new MetadataRecord.LinkRemoved(LinkSamples.ID), "240110" + "00000000000000010000000000000002"),
            Map.entry(
                    new MetadataRecord.MirrorSet(
                            LinkSamples.ID, new Mirror(LinkSamples.ID, LinkSamples.ORIGIN, MirrorState.RECEIVING, "s")),
                    "25013a" + "0000000000000001000000000000000201000000000000000100000000000000"
                            + "0201740000000000000003000000000000000401016304080173"),
            Map.entry(
                    new MetadataRecord.MirrorPartitionSet(LinkSamples.PARTITION, LinkSamples.STATE),
                    "260121" + "0000000000000001000000000000000203010601020801720112010204141618" + "00"),
            Map.entry(
                    new MetadataRecord.ExportsSet(LinkSamples.ID, List.of(LinkSamples.EXPORT)),
                    "270127" + "0000000000000001000000000000000201000000000000000300000000000000" + "0401630401010a"),
            Map.entry(new MetadataRecord.SharedProducerIdsUsed(3), "280101" + "06"),
            Map.entry(new MetadataRecord.RecoveryIndexSet(3), "21010106"),
            Map.entry(new MetadataRecord.EpochsSkipped(1, 3), "2901020206"),
            Map.entry(
                    new MetadataRecord.Forked(new Fork(1, 2, 3, 4, Fork.Cause.RESTORE, new Fork.Skip(6, 7, 8, 9))),
                    "2a010902040608050c0e1012"),
            Map.entry(
                    new MetadataRecord.OwnerSet(OwnedObject.queue("q"), new Ownership("o", "f", List.of("s"))),
                    "2b010b" + "010171" + "01016f0166010173"),
            Map.entry(
                    new MetadataRecord.TopicLockSet(new TopicLock(ID, 1, ID, 2, true), true),
                    "2c0124010203040506070811121314151617180201020304050607081112131415161718040101"),
            Map.entry(
                    new MetadataRecord.SplitChanged(ID, new Split(1, 2, 6, Split.State.FINAL, 1L << 40, 5, 2, 99)),
                    "2e01360102030405060708111213141516171825"
                            + "00000001000000020000000602000001000000000000000005000000020000000000000063"),
            Map.entry(
                    new MetadataRecord.DeletionRecorded(new Deletion(
                            Deletion.Kind.TOPIC,
                            ID,
                            "t",
                            ID,
                            1,
                            2,
                            new Deletion.Saved(
                                    3, 4, 1, new TreeMap<>(Map.of(0, 5L)), List.of("g"), List.of(), false, "p", "q"))),
                    "2d01320001020304050607081112131415161718017401020304050607081112131415161718"
                            + "020406080201000a01016701700171"),
            Map.entry(new MetadataRecord.BackupAwaited(ID, true), "2201110102030405060708111213141516171801"),
            Map.entry(
                    new DeadLetterSourcesSet(
                            ID,
                            new DeadLetterSources(
                                    true,
                                    List.of(new DeadLetterSource(
                                            DeadLetterSource.Kind.CLAIMED, "g", "t", new Uuid(1, 2), "v")),
                                    List.of(1))),
                    "1c012b01020304050607081112131415161718" + "0101" + "0201670174"
                            + "00000000000000010000000000000002" + "0176" + "0102"));

    /// Encodings of earlier releases, and the records they decode to. Never change or remove a line.
    private static final List<Map.Entry<String, MetadataRecord>> FORMER = List.of(
            Map.entry(
                    "02013b060102030405060708111213141516171806"
                            + "7261636b2d610109504c41494e54455854093132372e302e302e31888e0109504c41494e5445585400",
                    new NodeRegistered(new Node(3, ID, Uuid.ZERO_UUID, "rack-a", List.of(ENDPOINT), NodeState.ACTIVE))),
            Map.entry(
                    "02013b060102030405060708111213141516171806"
                            + "7261636b2d610109504c41494e54455854093132372e302e302e31888e0109504c41494e5445585401",
                    new NodeRegistered(new Node(3, ID, Uuid.ZERO_UUID, "rack-a", List.of(ENDPOINT), NodeState.FENCED))),
            Map.entry(
                    "04011c0102030405060708111213141516171805030204d80402040204" + "0e12",
                    new PartitionCreated(
                            ID, 5, new PartitionState(List.of(1, 2, 300), List.of(2, 1), List.of(), 2, 7, 9))),
            Map.entry(
                    "0501190102030405060708111213141516171" + "8c80101020102020000",
                    new PartitionChanged(ID, 200, PartitionState.ofReplicas(List.of(1)))));

    @Test
    void encodingsDoNotChange() {
        for (var golden : GOLDEN) {
            var bytes = MetadataRecordCodec.encode(List.of(golden.getKey()));
            assertEquals(
                    "01" + golden.getValue(),
                    HexFormat.of().formatHex(bytes),
                    () -> golden.getKey().toString());
            assertEquals(List.of(golden.getKey()), decode(bytes));
        }
    }

    @Test
    void encodingsOfEarlierReleasesAreDecoded() {
        for (var former : FORMER) {
            assertEquals(List.of(former.getValue()), decode(HexFormat.of().parseHex("01" + former.getKey())));
        }
    }

    /// Hashes in the log were computed with the encodings of the release that wrote them, and later releases read
    /// them.
    @Test
    void aChangedEncodingNeedsANewVersionOfHashesToo() {
        var image = ClusterImage.EMPTY.after(
                List.of(
                        new ClusterCreated("c-1"),
                        new NodeRegistered(new Node(3, ID, ID, "a", List.of(ENDPOINT), NodeState.ACTIVE)),
                        new TopicCreated(ID, "orders"),
                        new PartitionCreated(ID, 0, PartitionState.ofReplicas(List.of(3))),
                        new ConfigSet(ConfigResource.topic("orders"), "retention.ms", "-1"),
                        new QuotaSet(ANNA, "q", 1),
                        new ScramSet(BELA, new ScramCredential("a", "b", "c", 4096)),
                        new AclAdded(
                                ID,
                                new Acl(
                                        ResourcePattern.of(ResourceType.TOPIC, "o"),
                                        "User:a",
                                        "*",
                                        Operation.WRITE,
                                        Permission.ALLOW)),
                        new ProducerIdsAllocated(3, 1000),
                        new FeatureLevelSet("f", (short) 1)),
                1);
        assertEquals(
                1867208730737869747L,
                image.hash(),
                "see version() in MetadataRecordCodec before you change this number");
    }

    @Test
    void everyTypeOfRecordIsCovered() {
        var seen = new HashSet<Class<?>>();
        GOLDEN.forEach(golden -> seen.add(golden.getKey().getClass()));
        var types = Arrays.stream(MetadataRecord.class.getPermittedSubclasses())
                .flatMap(type -> type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()) : Stream.of(type));
        assertEquals(types.collect(Collectors.toSet()), seen);
    }

    @Test
    void randomHistoriesAreDecodedAsEncoded() {
        for (int round = 0; round < 30; round++) {
            long seed = new Random().nextLong();
            var cluster = new RandomCluster(seed);
            for (int i = 0; i < 100; i++) cluster.step();
            assertEquals(
                    cluster.history(), decode(MetadataRecordCodec.encode(cluster.history())), () -> "seed " + seed);
        }
    }

    @Test
    void aNewerLevelOfTheClusterIsRejected() {
        int newer = ClusterLevel.NEWEST.number() + 1;
        var bytes = MetadataRecordCodec.encode(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, (short) newer)));
        var refused = assertThrows(UnreadableRecordException.class, () -> decode(bytes));
        assertEquals("the cluster has feature level " + newer + RELEASE_TO_START, refused.getMessage());
    }

    @Test
    void aNewerVersionIsRejected() {
        var bytes = MetadataRecordCodec.encode(List.of(new TopicDeleted(ID)));
        bytes[2] = 2;
        var refused = assertThrows(UnreadableRecordException.class, () -> decode(bytes));
        assertEquals("a metadata record of type 6 has version 2" + RELEASE_TO_START, refused.getMessage());
    }

    @Test
    void anUnknownTypeIsRejected() {
        var bytes = MetadataRecordCodec.encode(List.of(new TopicDeleted(ID)));
        bytes[1] = 99;
        var refused = assertThrows(UnreadableRecordException.class, () -> decode(bytes));
        assertEquals("there is a metadata record of type 99" + RELEASE_TO_START, refused.getMessage());
    }

    @Test
    void aReplacementCharacterIsReadButInvalidUtf8IsNot() {
        var records = List.<MetadataRecord>of(new ClusterCreated("\ufffd"));
        byte[] bytes = MetadataRecordCodec.encode(records);
        assertEquals(records, MetadataRecordCodec.decode(ByteBuffer.wrap(bytes)));
        bytes[bytes.length - 1] = 'x';
        assertThrows(UnreadableRecordException.class, () -> MetadataRecordCodec.decode(ByteBuffer.wrap(bytes)));
    }

    @Test
    void anUnpairedSurrogateCannotBeEncoded() {
        assertThrows(
                IllegalArgumentException.class,
                () -> MetadataRecordCodec.encode(List.of(new ClusterCreated("\ud800"))));
    }

    @Test
    void randomBytesAreDecodedOrRejected() {
        long seed = Seeds.any();
        var random = new Random(seed);
        int read = 0;
        var cluster = new RandomCluster(seed);
        for (int i = 0; i < 20; i++) cluster.step();
        var good = MetadataRecordCodec.encode(cluster.history());
        for (int round = 0; round < Seeds.count(20_000); round++) {
            byte[] bytes = good.clone();
            if (round % 2 == 0) bytes = Arrays.copyOf(bytes, random.nextInt(bytes.length));
            for (int i = 0; i <= random.nextInt(3) && bytes.length > 0; i++) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                decode(bytes);
                read++;
            } catch (UnreadableRecordException e) {
                assertTrue(e.getMessage() != null && !e.getMessage().isEmpty());
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        int some = read;
        assertTrue(some > 0, () -> "nothing was readable, seed " + seed);
    }

    @Test
    void anInvalidFilterIsRejected() {
        var bytes = MetadataRecordCodec.encode(
                List.of(new ViewCreated(new TopicView("eu", ID, ID, TopicViewTest.filter("a = 'b'")))));
        bytes[bytes.length - 1] = 'x';
        var refused = assertThrows(UnreadableRecordException.class, () -> decode(bytes));
        assertEquals("the filter of view eu is invalid: at character 5: the quote is not closed", refused.getMessage());
    }

    private static List<MetadataRecord> decode(byte[] bytes) {
        return MetadataRecordCodec.decode(ByteBuffer.wrap(bytes));
    }
}
