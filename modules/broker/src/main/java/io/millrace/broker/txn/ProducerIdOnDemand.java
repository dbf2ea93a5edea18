package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.request.ProducerIdAllocator;
import java.util.List;
import java.util.function.Function;

/// Submits transaction commands that may need a new producer id: first without one, and again with one if the
/// coordinator responds that it needs it. Most commands need none, and an allocated id cannot be returned.
public final class ProducerIdOnDemand {

    /// Creates a command from its token and a new producer id, or [TxnCommand#NO_PRODUCER_ID].
    interface CommandFactory {
        TxnCommand create(long token, long newProducerId);
    }

    private final TxnCommandRouter transactions;
    private final Function<Loop, Promise<ProducerIdAllocator.Allocation>> allocator;

    /// @param allocator allocates the next producer id; called on the given loop
    ProducerIdOnDemand(
            TxnCommandRouter transactions, Function<Loop, Promise<ProducerIdAllocator.Allocation>> allocator) {
        this.transactions = transactions;
        this.allocator = allocator;
    }

    public static ProducerIdOnDemand of(TxnCommandRouter transactions, List<ProducerIdAllocator> allocators) {
        return new ProducerIdOnDemand(
                transactions, loop -> allocators.get(loop.index()).allocate());
    }

    Promise<TxnResponse> submit(Shard caller, String id, CommandFactory command) {
        return transactions
                .submit(caller, id, token -> command.create(token, TxnCommand.NO_PRODUCER_ID))
                .flatMap(result -> result instanceof TxnResponse.NeedsProducerId
                        ? submitWithNewId(caller, id, command)
                        : Promise.completed(result));
    }

    private Promise<TxnResponse> submitWithNewId(Shard caller, String id, CommandFactory command) {
        return allocator.apply(caller.loop()).flatMap(allocation -> switch (allocation) {
            case ProducerIdAllocator.Allocation.Id(long newProducerId) ->
                transactions.submit(caller, id, token -> command.create(token, newProducerId));
            case ProducerIdAllocator.Allocation.Refused(var code) -> Promise.completed(new TxnResponse.Refused(code));
        });
    }
}
