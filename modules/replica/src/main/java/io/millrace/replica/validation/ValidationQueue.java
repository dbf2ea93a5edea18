package io.millrace.replica.validation;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.validation.BatchValidator.Result;
import io.millrace.replica.validation.BatchValidator.Unfinished;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The batches of a partition whose records another thread validates, and those that arrived behind them: they are
/// appended in the order of their arrival. Belongs to the partition's loop.
///
/// Its size is limited by the memory for requests, which the batches hold until they are appended or refused.
public final class ValidationQueue {

    /// Appends a batch that has been validated, or refuses it.
    public interface Appender {
        Promise<AppendResult> append(Result result, AppendOptions options, Runnable release);
    }

    /// Runs work on other threads, and passes its result to `whenDone` on the partition's loop.
    public interface Threads {

        <T> void callOnFileThread(Supplier<T> work, Consumer<T> whenDone);

        /// For work that may have to wait for the schema registry.
        <T> void callWithSchemas(Supplier<T> work, Consumer<T> whenDone);
    }

    private static final class Entry {
        private final AppendOptions options;
        private final Runnable release;
        private final Promise<AppendResult> promise = new Promise<>();

        /// Null while another thread validates the batch.
        private @Nullable Result result;

        private boolean isRefused;

        Entry(AppendOptions options, Runnable release) {
            this.options = options;
            this.release = release;
        }
    }

    private final Threads threads;
    private final Appender appender;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);

    public ValidationQueue(Threads threads, Appender appender) {
        this.threads = threads;
        this.appender = appender;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Adds a batch.
    ///
    /// @param finish validates the records of an [Unfinished] batch; not called on this loop
    public Promise<AppendResult> add(
            Result result, Function<RecordBatch, Result> finish, AppendOptions options, Runnable release) {
        var entry = new Entry(options, release);
        entries.addLast(entry);
        if (result instanceof Unfinished(var batch, boolean needsSchemas)) {
            Supplier<Result> work = () -> finish.apply(batch);
            Consumer<Result> whenDone = finished -> onValidated(entry, finished);
            if (needsSchemas) threads.callWithSchemas(work, whenDone);
            else threads.callOnFileThread(work, whenDone);
        } else {
            entry.result = result;
        }
        return entry.promise;
    }

    private void onValidated(Entry validated, Result result) {
        if (validated.isRefused) {
            validated.release.run();
            return;
        }
        validated.result = result;
        for (var first = entries.peekFirst(); first != null && first.result != null; first = entries.peekFirst()) {
            entries.removeFirst();
            appender.append(first.result, first.options, first.release).thenAccept(first.promise::complete);
        }
    }

    /// Refuses all batches. The bytes of those that another thread is reading are released when it is done.
    public void refuseAll(Refused refusal) {
        var refused = List.copyOf(entries);
        entries.clear();
        for (var entry : refused) {
            entry.isRefused = true;
            if (entry.result != null) entry.release.run();
            entry.promise.complete(refusal);
        }
    }
}
