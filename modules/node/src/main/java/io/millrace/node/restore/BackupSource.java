package io.millrace.node.restore;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.metadata.controller.FollowedUsers;
import io.millrace.model.Clock;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.node.startup.StartupException;
import io.millrace.store.ObjectStore;
import io.millrace.store.ObjectStores;
import io.millrace.store.RetryingStore;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.FileThread;
import io.millrace.tiering.backup.StoredBackups;
import io.millrace.tiering.restore.RestorePlan;
import io.millrace.tiering.restore.RestoreProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The object store as a restore uses it, before the node has event loops. The calling thread takes their place.
public final class BackupSource implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackupSource.class);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /// For a step that finds an object missing or corrupt.
    private static final int MAX_ATTEMPTS = 4;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// A store refuses the requests of a machine whose clock is off by more.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

    /// A cluster that takes no backup for this many of its intervals, and for [#MIN_SILENCE], counts as gone.
    private static final int SILENT_INTERVALS = 3;
    private static final Duration MIN_SILENCE = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The newest backup that is intact, of those that the operator wants.
    ///
    /// @param contents of the store when it was read
    /// @param damaged  the newer backups, each with what is wrong
    /// @param notes    how the users and the access control of `backup` differ from those that it was taken with
    record Found(Backup backup, StoredBackups.Contents contents, List<String> damaged, List<String> notes) {

        /// A read-only cluster has its own groups.
        Found withoutGroups() {
            return new Found(backup.withGroups(List.of()), contents, damaged, notes);
        }
    }

    private final ObjectStore store;
    private final Clock clock;
    private final Pause pause;
    private final BlockingQueue<Runnable> completions = new LinkedBlockingQueue<>();
    private final StoredBackups stored;

    // of the running step
    private RestoreProgress progress = new RestoreProgress();
    private long retries;

    private BackupSource(RetryingStore store, Clock clock, Pause pause) {
        this.store = store;
        this.clock = clock;
        this.pause = pause;
        this.stored = new StoredBackups(store, completions::add, FileThread.CALLER);
        store.setRetryListener(_ -> retries++);
    }

    /// @param settings name an object store
    public static BackupSource open(ConfigValues settings, Clock clock, Pause pause) {
        return new BackupSource(
                ObjectStores.open(ObjectStoreSettings.url(settings).orElseThrow(), settings, () -> false),
                clock,
                pause);
    }

    /// The owner of the store, and its backups.
    public Result<StoredBackups.Contents> contents() throws InterruptedException {
        return attempt(stored::allContents);
    }

    String location() {
        return store.location();
    }

    /// @param atMs see [RestoreOptions#atMs]
    /// @param settings that the node was started with
    Found find(@Nullable Long atMs, ConfigValues settings) throws StartupException, InterruptedException {
        var contents = require(stored::allContents);
        if (contents.candidates().isEmpty())
            throw failure(
                    contents.owner().isEmpty()
                            ? "it has no backup. Give the whole URL that the cluster had as --object-store"
                            : "it belongs to cluster %s, which has never completed a backup"
                                    .formatted(contents.owner()));
        var candidates = atMs == null ? contents.candidates() : contents.until(atMs);
        if (candidates.isEmpty())
            throw failure("its oldest backup is of %s. Choose a later --at"
                    .formatted(Instant.ofEpochMilli(contents.all().stream()
                            .mapToLong(BackupKey::wallMs)
                            .min()
                            .orElseThrow())));
        var search = require(() -> stored.readNewest(candidates));
        if (search.needsNewerRelease())
            throw failure("a newer release of Millrace has written its backup. Use that release, or a later one");
        var backup = search.backup();
        if (backup == null)
            throw failure("all its backups are damaged (%s)".formatted(String.join("; ", search.damaged())));
        var found = new Found(backup, contents, search.damaged(), List.of());
        return atMs == null ? found : withNewestUsers(found, settings);
    }

    /// A restore to an earlier time brings back neither deleted users nor old passwords, and does not open the cluster.
    private Found withNewestUsers(Found found, ConfigValues settings) throws StartupException, InterruptedException {
        var earlier = found.backup().image();
        var later = BackupKey.newestFirst(found.contents().all()).stream()
                .filter(key -> key.clusterId().equals(earlier.clusterId()) && key.index() > earlier.index())
                .toList();
        if (later.isEmpty()) return found;
        var newest = require(() -> stored.readNewest(later)).backup();
        if (newest == null)
            return new Found(
                    found.backup(),
                    found.contents(),
                    found.damaged(),
                    List.of("WARNING: no later backup can be read, so it is unknown which users were deleted since"));
        var image = FollowedUsers.update(earlier, newest.image());
        var notes = new ArrayList<String>();
        if (newest.image().accessControl().mode().isEnforced()
                && !earlier.accessControl().mode().isEnforced()) {
            if (!image.accessControl().mode().isEnforced() && !settings.isSet(AccessSettings.AUTHORIZER.name()))
                throw failure(
                        "the cluster has got access control after that backup, which is too old to record it. Add --set "
                                + AccessSettings.AUTHORIZER.name() + "=" + AccessSettings.STANDARD_AUTHORIZER);
            notes.add("access control was turned on later, and stays on; ACLs that were added later are missing");
        }
        var deleted = FollowedUsers.names(earlier).stream()
                .filter(user -> image.accessControl().passwordsOfUser(user).isEmpty())
                .toList();
        if (!deleted.isEmpty()) notes.add("users that were deleted later stay deleted: " + String.join(", ", deleted));
        return new Found(found.backup().withImage(image), found.contents(), found.damaged(), notes);
    }

    /// Watches the store until its owner has taken no backup for a while. The wall clock decides only if the
    /// newest backup is older than any error of the clock explains.
    ///
    /// @throws StartupException when the owner takes a backup
    void requireSilence(Found found) throws StartupException, InterruptedException {
        var owner = found.contents().owner();
        var newest = found.contents().candidates().getFirst();
        // the interval may have changed since an earlier backup
        var last = newest.wallMs() == found.backup().wallMs()
                ? null
                : require(() -> stored.readNewest(List.of(newest))).backup();
        long intervalMs = Objects.requireNonNullElse(last, found.backup()).intervalMs();
        long silenceMs = Math.max(MIN_SILENCE.toMillis(), SILENT_INTERVALS * intervalMs);
        // a cluster that was just restored has no backup of its own yet
        boolean isOld = newest.clusterId().equals(owner)
                && clock.wallMs() - newest.wallMs() > MAX_CLOCK_SKEW.toMillis() + silenceMs;
        if (owner.isEmpty() || isOld) return;
        LOG.info(
                "waiting {} s to see whether cluster {} still takes backups;"
                        + " if it is gone, --take-over {} saves this time",
                Math.ceilDiv(silenceMs, 1000),
                owner,
                owner);
        for (long waitedMs = 0; waitedMs < silenceMs; waitedMs += POLL_INTERVAL.toMillis()) {
            pause.sleep(POLL_INTERVAL);
            requireUnchanged(found.contents());
        }
    }

    /// @throws StartupException when the store has got another owner, or its owner has taken a backup
    void requireUnchanged(StoredBackups.Contents before) throws StartupException, InterruptedException {
        var now = require(stored::contents);
        if (!now.owner().equals(before.owner()) || !new HashSet<>(before.all()).containsAll(now.candidates()))
            throw stillRunning(now.owner());
    }

    String requireOwner() throws StartupException, InterruptedException {
        return require(stored::owner);
    }

    private StartupException stillRunning(String owner) {
        return StartupException.of("""
                cannot restore from %s: cluster %s is running, and uses this store; nothing was changed
                  to add this node to that cluster: start it with --join HOST:PORT --token TOKEN
                  to read its records in a second cluster: add --read-only
                  to replace that cluster: stop it, and repeat this command
                  to take the store away from it while it runs: add --take-over %2$s""".formatted(location(), owner));
    }

    /// Makes a cluster the owner of the store.
    void takeOver(String clusterId) throws StartupException, InterruptedException {
        var owner = attempt(() -> stored.setOwner(clusterId));
        if (owner instanceof Result.Failed<String>(var failure))
            throw StartupException.of("cannot take the object store %s over: %s. Then repeat this command"
                    .formatted(location(), failure.message()));
        if (!owner.equals(Result.of(clusterId)))
            throw StartupException.of(
                    "another machine is restoring from %s too: empty the data directory here, and start with --join"
                            .formatted(location()));
    }

    /// The owner of the store, or why it is not known within `timeout`.
    Result<String> owner(Duration timeout) throws InterruptedException {
        var owner = stored.owner().result();
        return runUntilDone(owner, timeout)
                ? owner.value()
                : Result.failed(Failure.Kind.UNAVAILABLE, "it does not respond");
    }

    RestorePlan plan(Backup backup, boolean isReadOnly) throws StartupException, InterruptedException {
        return require(() -> RestorePlan.of(backup, store, completions::add, isReadOnly, progress));
    }

    void write(RestorePlan plan, String clusterId) throws StartupException, InterruptedException {
        require(() -> plan.write(clusterId, progress));
    }

    private <T> T require(Supplier<Task<T>> request) throws StartupException, InterruptedException {
        return switch (attempt(request)) {
            case Result.Success<T>(var value) -> value;
            case Result.Failed<T>(var failure) -> throw failure(failure.message());
        };
    }

    /// The store repeats requests that fail. A whole step is repeated only if an object is missing or corrupt,
    /// since a cluster that still runs may have replaced that object.
    private <T> Result<T> attempt(Supplier<Task<T>> request) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            progress = new RestoreProgress();
            retries = 0;
            var result = await(request.get().result());
            boolean mayPass = result instanceof Result.Failed<T>(var failure) && failure.isOfObject();
            if (!mayPass || attempt == MAX_ATTEMPTS) return result;
            pause.sleep(RETRY_DELAY);
        }
    }

    /// Each request to the store completes within a time limit.
    private <T> T await(Promise<T> promise) throws InterruptedException {
        while (!runUntilDone(promise, PROGRESS_INTERVAL))
            LOG.info(
                    "{}: {}{}",
                    location(),
                    progress.describe(),
                    retries == 0 ? "" : "; failed requests that were repeated: " + retries);
        return promise.value();
    }

    /// Acts as the event loop, and returns whether `promise` has completed within `limit`.
    private boolean runUntilDone(Promise<?> promise, Duration limit) throws InterruptedException {
        long deadlineNs = clock.monotonicNs() + limit.toNanos();
        while (!promise.isDone()) {
            long leftNs = deadlineNs - clock.monotonicNs();
            var completion = leftNs > 0 ? completions.poll(leftNs, TimeUnit.NANOSECONDS) : null;
            if (completion == null) return false;
            completion.run();
        }
        return true;
    }

    private StartupException failure(String reason) {
        return StartupException.of("cannot restore from %s, and nothing was changed: %s".formatted(location(), reason));
    }

    @Override
    public void close() {
        store.close();
    }
}
