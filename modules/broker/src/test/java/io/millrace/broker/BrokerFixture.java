package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.pause.FetchPauses;
import io.millrace.broker.txn.TransactionCoordinator;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.link.LinkRuntime;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.LoggerLevels;
import io.millrace.model.access.AccessRules;
import io.millrace.queue.delay.DelayRuntime;
import io.millrace.queue.sharestate.ShareCoordinator;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.DiskUsage;
import io.millrace.request.NodeSettingsCheck;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestRequests;
import io.millrace.tiering.report.StorageQueries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A [ShardFixture] with coordinators and the handlers of all APIs.
public final class BrokerFixture extends ShardFixture {

    public BrokerFixture(Path dir, int loops) throws IOException {
        super(dir, loops);
    }

    /// The API table of this node.
    ApiTable table() throws IOException {
        return table(null);
    }

    /// The same with access control, unless `accessRules` is null.
    ApiTable table(@Nullable AccessRules accessRules) throws IOException {
        if (accessRules != null) applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number()));
        return table(accessRules, groupCoordinator(), transactionCoordinator());
    }

    GroupCoordinator groupCoordinator() {
        return new GroupCoordinator(shardContext, shards, GroupCoordinatorConfig.defaults(), shareStates());
    }

    /// The state of share groups. There are no share coordinators, so nothing is found or changed.
    public ShareStateStore shareStates() {
        return new ShareCoordinator(shardContext, shards, ShareCoordinatorConfig.defaults()).stateStore();
    }

    TransactionCoordinator transactionCoordinator() {
        return new TransactionCoordinator(shardContext, shards, TxnCoordinatorConfig.defaults());
    }

    ApiTable table(@Nullable AccessRules accessRules, GroupCoordinator groups, TransactionCoordinator transactions)
            throws IOException {
        return new ApiTable(brokerContext(accessRules, groups, transactions));
    }

    BrokerContext brokerContext(
            @Nullable AccessRules accessRules, GroupCoordinator groups, TransactionCoordinator transactions)
            throws IOException {
        return new BrokerContext(
                shardContext,
                shards,
                quorum,
                groups,
                transactions,
                new ShareCoordinator(shardContext, shards, ShareCoordinatorConfig.defaults()),
                new DelayRuntime(shardContext, shards, quorum, TestRequests.configs(Map.of()), Uuid::randomUuid)
                        .queries(),
                new StorageQueries(shardContext, shards, null),
                new LinkRuntime(
                        shardContext,
                        shards,
                        quorum,
                        new AutoTopicCreator(quorum, shards, TestRequests.configs(Map.of()), Uuid::randomUuid),
                        () -> {
                            throw new IllegalStateException("this broker has no links");
                        }),
                TestRequests.configs(Map.of()),
                () -> List.of(new DiskUsage(dir, -1, -1, logDirectory.status())),
                new BrokerContext.RequestLimits(1 << 20, 10, 10, 2_000, true),
                accessRules == null ? AccessPolicy.DEFAULT : AccessPolicy.enforcing(accessRules),
                TOKEN_SECRETS,
                LoggerLevels.NONE,
                NodeSettingsCheck.NONE,
                Uuid::randomUuid);
    }

    /// For topics without splits.
    public FetchPauses fetchPauses() {
        return new FetchPauses(shards, _ -> fail("a fetch has asked the coordinators"), clock);
    }
}
