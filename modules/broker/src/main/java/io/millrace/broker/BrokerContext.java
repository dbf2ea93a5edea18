package io.millrace.broker;

import io.millrace.broker.fetch.FetchHandler;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.group.api.BusyWorkers;
import io.millrace.broker.txn.TransactionCoordinator;
import io.millrace.link.LinkRuntime;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.LoggerLevels;
import io.millrace.model.metrics.ClientState;
import io.millrace.queue.api.ShareRequests;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.queue.delivery.DeliveryContext;
import io.millrace.queue.delivery.DeliveryMetrics;
import io.millrace.queue.delivery.LookaheadMemory;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.sharestate.DeadLetterTopics;
import io.millrace.queue.sharestate.DeadLetters;
import io.millrace.queue.sharestate.ShareCoordinator;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ColdReads;
import io.millrace.request.DiskUsage;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.NodeSettingsCheck;
import io.millrace.request.PartitionLookup;
import io.millrace.request.ProducerIdAllocator;
import io.millrace.request.SessionLimits;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.tiering.report.StorageQueries;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// The dependencies of the request handlers; `node` creates it once at startup.
///
/// @param shardContext this node's id, log directory, clock and codecs
/// @param configs      the effective settings of brokers, topics and groups
/// @param logDirs      the current state of each log directory
/// @param limits       the server settings that limit requests
/// @param accessPolicy limits what clients may do
/// @param tokenSecrets the secrets of delegation tokens
/// @param loggerLevels the levels of this process's loggers
/// @param settingsCheck checks changes of this node's settings
/// @param newIds       generates a new unique id on each call
public record BrokerContext(
        ShardContext shardContext,
        Shards shards,
        Quorum quorum,
        GroupCoordinator groups,
        TransactionCoordinator transactions,
        ShareCoordinator shares,
        DelayedQueries delayedQueries,
        StorageQueries storageQueries,
        LinkRuntime links,
        EffectiveConfig configs,
        Supplier<List<DiskUsage>> logDirs,
        RequestLimits limits,
        AccessPolicy accessPolicy,
        DelegationTokenSecrets tokenSecrets,
        LoggerLevels loggerLevels,
        NodeSettingsCheck settingsCheck,
        Supplier<Uuid> newIds) {

    /// The server settings that limit requests.
    ///
    /// @param fetchMaxBytes       maximum bytes of records in one Fetch response
    /// @param fetchSessions       maximum number of cached fetch sessions
    /// @param shareSessions       maximum number of share sessions
    /// @param describedPartitions maximum number of partitions in one DescribeTopicPartitions response
    /// @param mayDeleteTopics     the value of `delete.topic.enable`
    public record RequestLimits(
            int fetchMaxBytes,
            int fetchSessions,
            int shareSessions,
            int describedPartitions,
            boolean mayDeleteTopics) {}

    int nodeId() {
        return shardContext.nodeId();
    }

    PartitionLookup lookup() {
        return new PartitionLookup(shards);
    }

    AutoTopicCreator topicCreator() {
        return new AutoTopicCreator(links::createTopics, metadataBarrier(), configs, newIds);
    }

    MetadataBarrier metadataBarrier() {
        return new MetadataBarrier(quorum, shards);
    }

    /// Creates the writer for the dead-letter topics of share groups. Called once.
    DeadLetters deadLetters() {
        return shares.deadLetters(deadLetterTopics());
    }

    DeadLetterTopics deadLetterTopics() {
        return new DeadLetterTopics(quorum, metadataBarrier(), configs, newIds);
    }

    BusyWorkers busyWorkers() {
        return new BusyWorkers(groups, shares.stateStore(), shardContext.clock());
    }

    boolean mayDeleteTopics() {
        return limits.mayDeleteTopics();
    }

    /// A node has only one, since it holds the fetch sessions.
    FetchHandler newFetchHandler() {
        var handler = new FetchHandler(
                shards,
                new ColdReads(FileTaskRunner.of(shardContext)),
                shardContext.clock(),
                limits.fetchMaxBytes(),
                SessionLimits.forHeap(ClientState.FETCH_SESSIONS, limits.fetchSessions()),
                new Random(shardContext.incarnation().getMostSignificantBits()),
                groups.fetchPauses());
        ClientState.FETCH_SESSIONS.exportUsage(shardContext.metrics(), handler::sessionsPercent);
        return handler;
    }

    /// A node has only one, since it holds the state of all deliveries to share groups.
    ShareRequests newShareRequests() {
        var coldReads = new ColdReads(FileTaskRunner.of(shardContext));
        var reader = shardContext.codecs().reader();
        var context = new DeliveryContext(
                shares.stateStore(), deadLetters(), coldReads, reader, configs, shardContext.clock());
        var requests = new ShareRequests(
                new ShareDeliveries(
                        shards,
                        context,
                        new DeliveryMetrics(shardContext.metrics()),
                        LookaheadMemory.in(shardContext.metrics().memory())),
                SessionLimits.forHeap(ClientState.SHARE_SESSIONS, limits.shareSessions()),
                shares::relayClients);
        ClientState.SHARE_SESSIONS.exportUsage(shardContext.metrics(), requests::sessionsPercent);
        return requests;
    }

    List<ProducerIdAllocator> newProducerIdAllocators() {
        return shards.all().stream()
                .map(shard -> new ProducerIdAllocator(quorum, shard.loop(), nodeId()))
                .toList();
    }
}
