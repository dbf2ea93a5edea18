package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.CrowdedCluster.CREDENTIAL;
import static io.millrace.metadata.controller.CrowdedCluster.OWNERSHIP;
import static io.millrace.metadata.controller.CrowdedCluster.SHA_256;
import static io.millrace.metadata.controller.CrowdedCluster.SHA_512;
import static io.millrace.metadata.controller.CrowdedCluster.acl;
import static io.millrace.metadata.controller.CrowdedCluster.tokenId;
import static io.millrace.metadata.controller.CrowdedCluster.topicId;
import static io.millrace.metadata.controller.CrowdedCluster.viewId;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.millrace.config.ViewSettings;
import io.millrace.metadata.command.AccessCommand;
import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.AccessCommand.QuotaEdit;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.SetOwners;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.LoginCommand.AddOwnerGroups;
import io.millrace.metadata.command.LoginCommand.RevokeSession;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.StoreCommand.AdvanceStoreClock;
import io.millrace.metadata.command.StoreCommand.AdvanceStoreClockFrom;
import io.millrace.metadata.command.StoreCommand.RemoteLogChange;
import io.millrace.metadata.command.StoreCommand.UpdateRemoteLogs;
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DeletionRecorded;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.ExportsSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.LinkRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicLockSet;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.PartitionId;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Compares the work of one change in two images, of which one has ten times as many objects of every kind. The
/// work is the decision, the next image, and what the event loops ask of that image.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangeCostTest {

    private static final int FEW = 900;
    private static final int REPETITIONS = 20;

    /// Far less than a scan of the larger image takes.
    private static final long CPU_NOISE_NS = 20_000;

    /// The first record of a cluster, and the records whose job is the whole image.
    private static final Set<Class<?>> WITHOUT_ROW =
            Set.of(ClusterCreated.class, EpochsSkipped.class, Forked.class, ImageHashed.class);

    private static final Controller CONTROLLER = new Controller(new KafkaConfigSchema());
    private static final AccessRules RULES = new AccessRules(Set.of(), false);
    private static final Client CLIENT = new Client("User:user-7", "");
    private static final Uuid NEW_ID = new Uuid(99, 99);
    private static final Uuid PLAIN = TestController.id("plain");

    private final ClusterImage small = CrowdedCluster.with(FEW);
    private final ClusterImage large = CrowdedCluster.with(10 * FEW);

    private record Row(String name, Function<ClusterImage, List<MetadataRecord>> change) {}

    private record Work(long allocatedBytes, long cpuNs) {

        Work min(Work other) {
            return new Work(Math.min(allocatedBytes, other.allocatedBytes), Math.min(cpuNs, other.cpuNs));
        }
    }

    @TestFactory
    Stream<DynamicTest> aChangeCostsAtMostTwiceAsMuchAmongTenTimesAsManyObjects() {
        return rows().map(row -> DynamicTest.dynamicTest(row.name(), () -> {
            var few = measure(row, small);
            var many = measure(row, large);
            for (int i = 0; i < REPETITIONS; i++) {
                few = few.min(measure(row, small));
                many = many.min(measure(row, large));
            }
            var message = "%s: %s, and %s among ten times as many".formatted(row.name(), few, many);
            assertTrue(many.allocatedBytes() <= 2 * few.allocatedBytes(), message);
            // a scan need not allocate
            assertTrue(many.cpuNs() <= 3 * few.cpuNs() + CPU_NOISE_NS, message);
        }));
    }

    @Test
    void everyTypeOfRecordHasARow() {
        var missing = new HashSet<>(recordTypes(MetadataRecord.class).toList());
        missing.removeAll(WITHOUT_ROW);
        rows().flatMap(row -> row.change().apply(small).stream()).forEach(record -> missing.remove(record.getClass()));
        assertEquals(Set.of(), missing);
    }

    private static Stream<Class<?>> recordTypes(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ChangeCostTest::recordTypes)
                : Stream.of(type);
    }

    private static Work measure(Row row, ClusterImage image) {
        var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long startBytes = thread.getCurrentThreadAllocatedBytes();
        long startNs = thread.getCurrentThreadCpuTime();
        var records = row.change().apply(image);
        var next = image.after(records, image.index() + 1);
        next.deltaSince(image);
        next.remoteLogs().changedSince(image.remoteLogs());
        // the loops forget their decisions when rights change
        var acls = next.accessControl().acls();
        boolean isAllowed = RULES.isAllowedForAny(acls, CLIENT, Operation.WRITE, ResourceType.TOPIC)
                && RULES.decide(acls, CLIENT, Operation.READ, ResourceType.TOPIC, "tenant-7.orders")
                        .isAllowed();
        var work = new Work(
                thread.getCurrentThreadAllocatedBytes() - startBytes, thread.getCurrentThreadCpuTime() - startNs);
        assertTrue(isAllowed);
        assertFalse(records.isEmpty(), row.name() + " changes nothing");
        return work;
    }

    private static Stream<Row> rows() {
        return Stream.of(topicRows(), accessRows(), ownerRows(), storeRows(), linkRows(), clusterRows())
                .flatMap(List::stream);
    }

    private static List<Row> topicRows() {
        var defaults = new CreationDefaults(1, 1);
        var viewSettings = List.of(
                new ConfigEntry(ViewSettings.SOURCE.name(), "plain"),
                new ConfigEntry(ViewSettings.FILTER.name(), "a = 'b'"));
        var view = new NewTopic("new.view", NEW_ID, -1, -1, List.of(), viewSettings).withCreator(CLIENT);
        return List.of(
                decided(
                        "create a topic",
                        new CreateTopics(List.of(TestController.topic("new.topic", 1, 1)), defaults, 0, false)),
                decided("delete a topic", new DeleteTopics(List.of(new TopicRef.ById(topicId(5))))),
                decided("create a view", new CreateTopics(List.of(view), defaults, 0, false)),
                decided("delete a view", new DeleteTopics(List.of(new TopicRef.ById(viewId(5))))),
                decided(
                        "add a partition",
                        new CreatePartitions(List.of(new NewPartitions("plain", 2, null)), 0, false)),
                decided(
                        "split a partition",
                        new CreatePartitions(List.of(new NewPartitions("plain", 2, null, true)), 0, false)),
                setting("plain", "retention.ms", "5"),
                setting("topic.5", "retention.ms", null),
                setting("plain", "min.insync.replicas", "1"),
                setting("plain", "replication.factor", "3"),
                applied(new PartitionChanged(topicId(5), 0, CrowdedCluster.STATE.inEpoch(9))),
                applied(new TopicTombstone(NEW_ID)),
                applied(new DeadLetterSourcesSet(PLAIN, DeadLetterSources.AUTOMATIC)));
    }

    private static List<Row> accessRows() {
        var user = QuotaEntity.ofClient("user-5", null);
        var lifetime = new TokenLifetime(1_000, 1_000);
        var deletions =
                Stream.of(SHA_256, SHA_512).map(mechanism -> new ScramChange(new ScramUser("user-5", mechanism), null));
        return List.of(
                decided(
                        "create a user",
                        new AlterScramCredentials(List.of(new ScramChange(new ScramUser("new", SHA_256), CREDENTIAL)))),
                decided("delete a user", new AlterScramCredentials(deletions.toList())),
                quota("set a quota", user, "consumer_byte_rate", 5.0),
                quota("remove a quota", user, "producer_byte_rate", null),
                quota("remove an exceeded disk quota", QuotaEntity.ofTopicPrefix("tenant-5"), DiskQuota.NAME, null),
                decided("add an ACL", new CreateAcls(List.of(new NewAcl(NEW_ID, acl("User:new", "shared"))))),
                deletionOfAcls("remove an ACL of a shared resource", "shared", "User:user-5"),
                deletionOfAcls("remove the ACLs of a resource", "tenant-5", null),
                deletionOfAcls("remove the ACLs of a user", null, "User:user-5"),
                decided(
                        "create a token",
                        new CreateDelegationToken(NEW_ID, "User:user-99", true, "User:user-99", List.of(), lifetime)),
                decided("end a token", new ExpireDelegationToken(tokenId(5), "User:user-5", -1)),
                decided("note the groups of an owner", new AddOwnerGroups("User:user-5", List.of("Group:finance"))),
                decided("turn access control on", new AccessCommand.SetAccessControl(AccessControlMode.WITH_ADMIN)),
                decided("follow a deleted user", new StoreCommand.FollowUsers(List.of("user-5"), List.of())),
                applied(new MetadataRecord.UserFollowed("user-99")),
                decided("announce a token", new TokenCommand.AnnounceToken(NEW_ID, Uuid.ZERO_UUID, List.of(1))),
                decided("log out", new RevokeSession(NEW_ID, 1_000)));
    }

    private static List<Row> ownerRows() {
        return Stream.of(
                        OwnedObject.topic("plain"),
                        OwnedObject.subject("orders-value"),
                        OwnedObject.user("user-5"),
                        OwnedObject.acl(acl("User:user-5", "shared")),
                        OwnedObject.quota(Map.of(QuotaEntity.USER, "user-5")))
                .map(object -> decided("own " + object, new SetOwners(List.of(new OwnerChange(object, "", OWNERSHIP)))))
                .toList();
    }

    private static List<Row> storeRows() {
        var upload = new RemoteLogChange(new PartitionId(PLAIN, 0), 0, 5, null);
        return List.of(
                decided("change a remote log", new UpdateRemoteLogs(1, List.of(upload))),
                decided("advance the clock", new AdvanceStoreClock(new StoreClock(1, 0, 0))),
                new Row("advance the clock from an image", image -> {
                    var command = new AdvanceStoreClockFrom(image.properties().forkId(), 0, new StoreClock(1, 0, 0));
                    return CONTROLLER.decide(image, command, 0).records();
                }),
                applied(new TopicFollowed(PLAIN)),
                applied(new BackupAwaited(PLAIN, true)),
                applied(new RestoringSet(true)),
                applied(new RecoveryIndexSet(1)),
                applied(new TopicLockSet(CrowdedCluster.LOCK, false)),
                applied(new DeletionRecorded(CrowdedCluster.deletion(-1))));
    }

    private static List<Row> linkRows() {
        return List.of(
                applied(new LinkSet(CrowdedCluster.link(-1))),
                applied(new LinkRemoved(CrowdedCluster.link(5).id())),
                applied(new MirrorSet(PLAIN, CrowdedCluster.MIRROR)),
                applied(new MirrorSet(topicId(5), null)),
                applied(new MirrorPartitionSet(new PartitionId(topicId(5), 0), MirrorPartition.NEW)),
                applied(new ExportsSet(topicId(5), List.of())),
                applied(new SharedProducerIdsUsed(5)));
    }

    private static List<Row> clusterRows() {
        return List.of(
                decided("allocate producer ids", new AllocateProducerIds(1)),
                applied(new NodeRegistered(new Node(4, NEW_ID, NEW_ID, "", List.of(), NodeState.FENCED))),
                applied(new NodeRemoved(3)),
                applied(new NodeIdAllocated(4)),
                applied(new VotersChanged(List.of(1, 2, 3))),
                applied(new FeatureLevelSet("share.version", (short) 1)));
    }

    private static Row setting(String topic, String name, @Nullable String value) {
        var edit = new ConfigEdit(name, value == null ? Op.DELETE : Op.SET, value);
        return decided(
                name + "=" + value,
                new AlterConfigs(List.of(new ConfigEdits(ConfigResource.topic(topic), List.of(edit))), false));
    }

    private static Row quota(String row, QuotaEntity entity, String name, @Nullable Double limit) {
        return decided(
                row, new AlterQuotas(List.of(new QuotaChange(entity, List.of(new QuotaEdit(name, limit)))), false));
    }

    private static Row deletionOfAcls(String row, @Nullable String name, @Nullable String principal) {
        return decided(
                row,
                new DeleteAcls(List.of(new AclFilter(null, name, AclFilter.Names.ANY, principal, null, null, null))));
    }

    private static Row decided(String name, ControllerCommand command) {
        return new Row(name, image -> CONTROLLER.decide(image, command, 0).records());
    }

    private static Row applied(MetadataRecord record) {
        return new Row(record.getClass().getSimpleName(), _ -> List.of(record));
    }
}
