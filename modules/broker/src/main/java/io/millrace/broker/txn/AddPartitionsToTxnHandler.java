package io.millrace.broker.txn;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCommand.AddPartitions;
import io.millrace.coordinator.txn.TxnCommand.VerifyPartitions;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnResponse.Done;
import io.millrace.coordinator.txn.TxnResponse.Verified;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.KeyedLists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;

/// AddPartitionsToTxn, versions 0 to 5: adds partitions to a transaction.
///
/// Producers use versions up to 3. Versions from 4 on are used by partition leaders, for several transactions at
/// once: to add a partition when its first batch arrives, or only to verify that it was added.
public final class AddPartitionsToTxnHandler
        implements ApiHandler<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> {

    private static final int FIRST_VERSION_WITH_PRODUCER_FENCED = 2;
    private static final int FIRST_VERSION_WITH_TRANSACTIONS = 4;

    private final TxnCommandRouter transactions;

    public AddPartitionsToTxnHandler(TxnCommandRouter transactions) {
        this.transactions = transactions;
    }

    @Override
    public Promise<AddPartitionsToTxnResponseData> handle(
            RequestContext context, AddPartitionsToTxnRequestData request) {
        if (context.version() < FIRST_VERSION_WITH_TRANSACTIONS) {
            var producer = new ProducerIdAndEpoch(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
            var partitions = partitions(request.v3AndBelowTopics());
            return add(context, request.v3AndBelowTransactionalId(), producer, partitions, TransactionMetadata.TV_0)
                    .map(codes -> new AddPartitionsToTxnResponseData()
                            .setResultsByTopicV3AndBelow(topicResults(context, codes)));
        }
        var results = request.transactions().stream()
                .map(transaction -> errorCodes(context, transaction)
                        .map(codes -> new AddPartitionsToTxnResult()
                                .setTransactionalId(transaction.transactionalId())
                                .setTopicResults(topicResults(context, codes))))
                .toList();
        return Promise.allOf(results)
                .map(all -> new AddPartitionsToTxnResponseData()
                        .setResultsByTransaction(KeyedLists.of(all, AddPartitionsToTxnResultCollection::new)));
    }

    private Promise<SortedMap<TxnPartition, Errors>> errorCodes(
            RequestContext context, AddPartitionsToTxnTransaction transaction) {
        var producer = new ProducerIdAndEpoch(transaction.producerId(), transaction.producerEpoch());
        var id = transaction.transactionalId();
        var partitions = partitions(transaction.topics());
        if (!transaction.verifyOnly()) return add(context, id, producer, partitions, TransactionMetadata.TV_2);
        var unknown = codesIfAnyIsUnknown(context, partitions);
        if (!unknown.isEmpty()) return Promise.completed(unknown);
        return transactions
                .submit(context.shard(), id, token -> new VerifyPartitions(token, id, producer, partitions))
                .map(result -> errorCodes(result, partitions));
    }

    private Promise<SortedMap<TxnPartition, Errors>> add(
            RequestContext context,
            String id,
            ProducerIdAndEpoch producer,
            SortedSet<TxnPartition> partitions,
            int version) {
        var unknown = codesIfAnyIsUnknown(context, partitions);
        if (!unknown.isEmpty()) return Promise.completed(unknown);
        var image = context.image();
        var locked = image.remoteLogs().undo().locks().stream()
                .flatMap(lock -> image.topic(lock.topic()).stream())
                .map(Topic::name)
                .toList();
        LongFunction<TxnCommand> command = token -> new AddPartitions(token, id, producer, partitions, version, locked);
        return transactions
                .addPartitions(context.shard(), id, partitions, command)
                .map(result -> errorCodes(result, partitions));
    }

    /// Partitions are added or verified all together: if one does not exist, the others get
    /// `OPERATION_NOT_ATTEMPTED`. Empty if all exist.
    private static SortedMap<TxnPartition, Errors> codesIfAnyIsUnknown(
            RequestContext context, SortedSet<TxnPartition> partitions) {
        boolean allExist = true;
        var codes = new TreeMap<TxnPartition, Errors>();
        for (var partition : partitions) {
            boolean exists = TransactionCoordinator.exists(context.image(), partition);
            codes.put(partition, exists ? Errors.OPERATION_NOT_ATTEMPTED : unknown(context, partition));
            allExist &= exists;
        }
        return allExist ? Collections.emptySortedMap() : codes;
    }

    /// Nobody can write to a view. Producers would repeat the request if it was unknown.
    private static Errors unknown(RequestContext context, TxnPartition partition) {
        return context.image().view(partition.topic()).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static SortedMap<TxnPartition, Errors> errorCodes(TxnResponse result, SortedSet<TxnPartition> partitions) {
        return switch (result) {
            case Verified(var codes) -> codes;
            case Done _ -> sameForAll(partitions, Errors.NONE);
            case TxnResponse.Refused(var code) -> sameForAll(partitions, code);
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    private static SortedMap<TxnPartition, Errors> sameForAll(SortedSet<TxnPartition> partitions, Errors code) {
        var codes = new TreeMap<TxnPartition, Errors>();
        partitions.forEach(partition -> codes.put(partition, code));
        return codes;
    }

    private static SortedSet<TxnPartition> partitions(AddPartitionsToTxnTopicCollection topics) {
        var partitions = new TreeSet<TxnPartition>();
        for (var topic : topics) {
            for (int partition : topic.partitions()) partitions.add(new TxnPartition(topic.name(), partition));
        }
        return partitions;
    }

    private static AddPartitionsToTxnTopicResultCollection topicResults(
            RequestContext context, SortedMap<TxnPartition, Errors> codes) {
        var byTopic = new LinkedHashMap<String, List<AddPartitionsToTxnPartitionResult>>();
        codes.forEach((partition, code) -> byTopic.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                .add(new AddPartitionsToTxnPartitionResult()
                        .setPartitionIndex(partition.partition())
                        .setPartitionErrorCode(
                                TxnErrorMapping.toClientCode(context, code, FIRST_VERSION_WITH_PRODUCER_FENCED))));
        var topics = new AddPartitionsToTxnTopicResultCollection(KeyedLists.capacityFor(byTopic.size()));
        byTopic.forEach((name, results) -> topics.add(new AddPartitionsToTxnTopicResult()
                .setName(name)
                .setResultsByPartition(KeyedLists.of(results, AddPartitionsToTxnPartitionResultCollection::new))));
        return topics;
    }
}
