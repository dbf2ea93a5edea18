package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.WriteMarkersTask;
import io.millrace.model.Promise;
import io.millrace.model.RetryDelay;
import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.replica.Shard;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.rpc.BrokerClient.Outcome;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the end markers of transactions: sends WriteTxnMarkers to the leader of each partition, and retries
/// until the marker is written or the partition is deleted. Stops silently when this node is not the coordinator
/// anymore: the next coordinator sends all markers again. Runs on the coordinator's loop.
final class TxnMarkerSender implements TaskExecutor<TxnCommand> {

    private static final Logger LOG = LoggerFactory.getLogger(TxnMarkerSender.class);

    /// Responses arrive in the order of the requests, so one slow partition delays the markers behind it. This
    /// timeout bounds the delay; retries use other clients.
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);

    /// A node that takes longer may not be the leader anymore. Sending a marker twice is harmless.
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);

    private static final RetryDelay RETRY_DELAY = new RetryDelay(10, 1_000);

    private final Shard shard;
    private final int epoch;
    private final BrokerClients clients;
    private final BrokerClients retryClients;
    private final BooleanSupplier isClosed;

    /// @param epoch        the coordinator epoch
    /// @param clients      for the first attempt
    /// @param retryClients for further attempts, so that they do not delay first attempts
    /// @param isClosed     whether this coordinator has been closed
    TxnMarkerSender(
            Shard shard, int epoch, BrokerClients clients, BrokerClients retryClients, BooleanSupplier isClosed) {
        this.shard = shard;
        this.epoch = epoch;
        this.clients = clients;
        this.retryClients = retryClients;
        this.isClosed = isClosed;
    }

    @Override
    public Promise<TxnCommand> run(BackgroundTask<TxnCommand> task) {
        if (!(task instanceof WriteMarkersTask markers))
            throw new IllegalArgumentException("not a task of the transaction coordinator: " + task);
        var write = new MarkerWrite(markers);
        write.send(markers.partitions(), 1);
        return write.done;
    }

    /// Writes the markers of one transaction.
    private final class MarkerWrite {

        private final WriteMarkersTask markers;
        private final TreeSet<TxnPartition> unwritten;
        private final Promise<TxnCommand> done = new Promise<>();
        private boolean hasWarned;

        MarkerWrite(WriteMarkersTask markers) {
            this.markers = markers;
            this.unwritten = new TreeSet<>(markers.partitions());
        }

        /// @param attempt counts from 1
        void send(Collection<TxnPartition> partitions, int attempt) {
            if (isClosed.getAsBoolean()) return;
            var byLeader = new TreeMap<Integer, TreeSet<TxnPartition>>();
            for (var partition : partitions) {
                var partitionState =
                        shard.image().topic(partition.topic()).flatMap(topic -> topic.partition(partition.partition()));
                if (partitionState.isEmpty()) unwritten.remove(partition);
                else
                    byLeader.computeIfAbsent(partitionState.get().leader(), _ -> new TreeSet<>())
                            .add(partition);
            }
            byLeader.forEach((leader, partitionsOfLeader) -> {
                if (leader < 0) retryLater(partitionsOfLeader, attempt, "the partition has no leader");
                else send(leader, partitionsOfLeader, attempt);
            });
            if (unwritten.isEmpty() && !done.isDone()) done.complete(markers.completionCommand());
        }

        private void send(int leader, Collection<TxnPartition> partitions, int attempt) {
            var request = WriteTxnMarkersMessages.request(markers, partitions, epoch);
            boolean isFirst = attempt == 1;
            (isFirst ? clients : retryClients)
                    .send(
                            leader,
                            ApiKeys.WRITE_TXN_MARKERS,
                            WriteTxnMarkersMessages.VERSION,
                            request,
                            isFirst ? FIRST_TIMEOUT : RETRY_TIMEOUT)
                    .thenAccept(outcome -> {
                        switch (outcome) {
                            case Outcome.Response(WriteTxnMarkersResponseData response) ->
                                onResponse(partitions, WriteTxnMarkersMessages.errorCodes(response), attempt);
                            case Outcome.Response(var other) -> throw GroupErrorMapping.unexpectedResponse(other);
                            case Outcome.NoResponse(var reason) -> retryLater(partitions, attempt, reason);
                        }
                    });
        }

        private void onResponse(Collection<TxnPartition> partitions, Map<TxnPartition, Errors> codes, int attempt) {
            var refused = new TreeMap<TxnPartition, Errors>();
            for (var partition : partitions) {
                var code = codes.getOrDefault(partition, Errors.UNKNOWN_SERVER_ERROR);
                if (isWritten(code)) unwritten.remove(partition);
                else refused.put(partition, code);
            }
            if (!refused.isEmpty())
                retryLater(refused.keySet(), attempt, refused.firstEntry().toString());
            else if (unwritten.isEmpty() && !done.isDone()) done.complete(markers.completionCommand());
        }

        /// `INVALID_PRODUCER_EPOCH` means that an earlier attempt wrote the marker and its response was lost.
        private static boolean isWritten(Errors code) {
            return code == Errors.NONE || code == Errors.INVALID_PRODUCER_EPOCH;
        }

        private void retryLater(Collection<TxnPartition> partitions, int attempt, String reason) {
            if (RETRY_DELAY.isLongestAfter(attempt) && !hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "transaction {} has ended, but its marker cannot be written to {} yet, retrying: {}",
                        markers.id(),
                        partitions,
                        reason);
            }
            shard.loop().schedule(RETRY_DELAY.afterNs(attempt), () -> send(partitions, attempt + 1));
        }
    }
}
