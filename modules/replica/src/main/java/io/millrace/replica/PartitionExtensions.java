package io.millrace.replica;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.replica.validation.BatchValidator.Valid;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// All extensions of a partition. Calls them in the order of their factories.
final class PartitionExtensions implements PartitionExtension {

    /// An array, so that a batch needs no iterator.
    private final PartitionExtension[] all;

    PartitionExtensions(List<Factory> factories, Host host) {
        this.all = factories.stream().map(factory -> factory.create(host)).toArray(PartitionExtension[]::new);
    }

    /// See [Partition#extension].
    <E extends PartitionExtension> E find(Class<E> type) {
        for (var extension : all) if (type.isInstance(extension)) return type.cast(extension);
        throw new IllegalStateException("the partitions of this node have no extension " + type.getSimpleName());
    }

    @Override
    public List<HeaderFilter> filters() {
        List<HeaderFilter> filters = List.of();
        for (var extension : all) {
            var more = extension.filters();
            if (more.isEmpty()) continue;
            filters = filters.isEmpty()
                    ? more
                    : Stream.concat(filters.stream(), more.stream()).toList();
        }
        return filters;
    }

    /// The first extension that withholds records or refuses the batch decides.
    @Override
    public BatchValidator.Result withhold(Valid valid, TopicConfig config, long nowMs) {
        for (var extension : all) {
            var result = extension.withhold(valid, config, nowMs);
            if (!(result instanceof Valid rest) || !rest.withheld().isEmpty()) return result;
        }
        return valid;
    }

    @Override
    public Promise<AppendResult> appendWithheld(Valid valid, AppendOptions options, Runnable release) {
        for (var extension : all) {
            var result = extension.appendWithheld(valid, options, release);
            if (result != null) return result;
        }
        throw new IllegalStateException("no extension takes the records that were withheld from " + valid.batch());
    }

    @Override
    public @Nullable Promise<AppendResult> holdBack(RecordBatch batch, AppendOptions options, Runnable release) {
        for (var extension : all) {
            var result = extension.holdBack(batch, options, release);
            if (result != null) return result;
        }
        return null;
    }

    @Override
    public boolean isHolding(long producerId) {
        for (var extension : all) if (extension.isHolding(producerId)) return true;
        return false;
    }

    @Override
    public boolean isBusy() {
        for (var extension : all) if (extension.isBusy()) return true;
        return false;
    }

    @Override
    public boolean onlyDeletes(RecordBatch batch, AppendOptions options) {
        for (var extension : all) if (extension.onlyDeletes(batch, options)) return true;
        return false;
    }

    @Override
    public void onAppend(RecordBatch batch, OffsetRange offsets, long nowNs) {
        for (var extension : all) extension.onAppend(batch, offsets, nowNs);
    }

    @Override
    public Promise<Errors> endTransaction(TransactionEnd end, Promise<Errors> committed) {
        var result = committed;
        for (var extension : all) result = extension.endTransaction(end, result);
        return result;
    }

    @Override
    public void refuseAll(Refused refusal) {
        for (var extension : all) extension.refuseAll(refusal);
    }

    @Override
    public void close() {
        for (var extension : all) extension.close();
    }
}
