package io.millrace.tiering.delay;

import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.garbage.Garbage;
import io.millrace.tiering.garbage.Retirements;
import io.millrace.tiering.garbage.Verdict;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the parts that this cluster has written, and that its backups no longer name. Like other objects, a part
/// goes only when no backup that is kept can need it.
public final class DelayLogSweep {

    private static final Logger LOG = LoggerFactory.getLogger(DelayLogSweep.class);

    /// Further parts are found by a later sweep.
    private static final int MAX_KEYS = 200_000;

    private final StoreAccess access;
    private final Consumer<Set<String>> onMissing;

    private final Garbage garbage;

    private long nextSweepNs;
    private boolean isRunning;

    /// @param onMissing gets the keys of named parts that a listing lacks
    public DelayLogSweep(StoreAccess access, Consumer<Set<String>> onMissing) {
        this.onMissing = onMissing;
        this.access = access;
        this.garbage = new Garbage(access);
        this.nextSweepNs = access.nowNs();
    }

    /// This node has completed a backup with these copies.
    public void onBackup(Collection<DelayLogCopy> copies) {
        var named = new LinkedHashSet<String>();
        copies.forEach(copy -> copy.parts().forEach(part -> named.add(part.key())));
        garbage.forgetIf(named::contains);
        if (copies.isEmpty() || isRunning || access.nowNs() - nextSweepNs < 0) return;
        isRunning = true;
        garbage.deleteDue();
        findUnnamed(named).thenAccept(result -> {
            isRunning = false;
            nextSweepNs = access.nowNs() + access.config().deleteDelay().toNanos() / 2;
            if (result instanceof Result.Failed<?>(var failure))
                LOG.warn("old delayed records cannot be deleted from the object store now: {}", failure.message());
        });
    }

    /// Another node takes the backups now, and may name parts that this node has found.
    public void forget() {
        garbage.forgetIf(_ -> true);
    }

    private Task<?> findUnnamed(Set<String> named) {
        var prefix = DelayLogStore.prefix(access.image().clusterId());
        var missing = new HashSet<>(named);
        var unnamed = new ArrayList<String>();
        var listed = access.store().forEachPage(prefix, access.loop(), page -> {
            for (var entry : page.entries())
                if (named.contains(entry.key())) missing.remove(entry.key());
                else if (DelayLogStore.isPart(entry.key()) && unnamed.size() < MAX_KEYS) unnamed.add(entry.key());
            return Task.done();
        });
        return listed.then(_ -> {
            if (!missing.isEmpty())
                LOG.warn(
                        "{} objects below {} are missing; delayed records that still wait are copied again",
                        missing.size(),
                        prefix);
            onMissing.accept(missing);
            return retire(unnamed);
        });
    }

    private Task<?> retire(List<String> unnamed) {
        var ids = unnamed.stream().mapToLong(DelayLogSweep::idOf);
        return Retirements.update(access, ObjectKeys.DELAYED, ids).onSuccess(retirements -> {
            for (var key : unnamed)
                if (retirements.verdict(idOf(key), access.committedMs()) instanceof Verdict.Delete) garbage.add(key);
        });
    }

    private static long idOf(String key) {
        return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
