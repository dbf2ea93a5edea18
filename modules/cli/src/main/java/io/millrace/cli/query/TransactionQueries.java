package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.client.cluster.TransactionList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.jspecify.annotations.Nullable;

/// Queries about transactions and their producers.
public final class TransactionQueries {

    private TransactionQueries() {}

    /// Describes the transactional ids that exist.
    public static Map<String, TransactionDescription> describe(Admin admin, Collection<String> ids) throws Exception {
        var found = new HashMap<String, TransactionDescription>();
        if (ids.isEmpty()) return found;
        var responses = admin.describeTransactions(ids);
        for (var id : ids) {
            try {
                found.put(id, AdminCommand.await(responses.description(id)));
            } catch (TransactionalIdNotFoundException _) {
                // Expired or never existed: left out of the result.
            }
        }
        return found;
    }

    /// The transactional ids of `producers`, by producer id. Producers that no coordinator knows are missing.
    public static Map<Long, String> transactionalIds(Admin admin, Collection<ProducerState> producers)
            throws Exception {
        var ids = new HashMap<Long, String>();
        if (producers.isEmpty()) return ids; // An empty filter would list all transactions.
        var producerIds = producers.stream().map(ProducerState::producerId).collect(Collectors.toSet());
        var options = new ListTransactionsOptions().filterProducerIds(producerIds);
        for (var transaction :
                AdminCommand.await(admin.listTransactions(options).all())) {
            ids.put(transaction.producerId(), transaction.transactionalId());
        }
        return ids;
    }

    public static CommandException notFound(String id) {
        return CommandException.notFound("no producer has the transactional id " + id, "see: millrace txn list");
    }

    /// How long a transaction has been open; null if it is not open.
    public static @Nullable Long ageMs(TransactionDescription transaction, long nowMs) {
        long startMs = transaction.transactionStartTimeMs().orElse(-1);
        return TransactionList.ageMs(transaction.state(), startMs, nowMs).orElse(null);
    }
}
