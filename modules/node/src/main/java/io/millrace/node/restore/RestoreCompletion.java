package io.millrace.node.restore;

import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.controller.StoreCommand;
import io.millrace.model.Promise;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.Backups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/// The last step of a restore: writes group offsets and schemas, and then tells the controller. The only node has
/// just been activated, so each part is repeated until its partitions are open and its coordinators loaded.
final class RestoreCompletion {

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// About two minutes of attempts.
    private static final int MAX_ATTEMPTS = 2_400;

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    private final Backups backups;
    private final Quorum quorum;
    private final Pause pause;

    RestoreCompletion(Backups backups, Quorum quorum, Pause pause) {
        this.backups = backups;
        this.quorum = quorum;
        this.pause = pause;
    }

    void run(Backup backup) throws StartupException, InterruptedException {
        var groups = new ArrayList<>(backup.restoredGroups());
        repeat(
                "the offsets of groups",
                () -> backups.restoreGroups(List.copyOf(groups)).map(failed -> {
                    groups.removeIf(group -> !failed.containsKey(group.group()));
                    return outcomeOf(failed);
                }));
        repeat("the schemas", () -> backups.restoreSchemas(backup.schemas()));
        repeat(
                "the metadata",
                () -> quorum.submit(new StoreCommand.CompleteRestore(), backups.loop())
                        .map(response -> response instanceof ControllerResponse.Refused refused
                                ? StoreResult.failed(StoreFailure.Kind.UNAVAILABLE, refused.message())
                                : StoreResult.of(true)));
    }

    private static StoreResult<Boolean> outcomeOf(Map<String, Errors> failedGroups) {
        if (failedGroups.isEmpty()) return StoreResult.of(true);
        var first = failedGroups.entrySet().iterator().next();
        var kind = first.getValue().exception() instanceof RetriableException
                ? StoreFailure.Kind.UNAVAILABLE
                : StoreFailure.Kind.REFUSED;
        return StoreResult.failed(
                kind, "group %s: %s".formatted(first.getKey(), first.getValue().name()));
    }

    private void repeat(String part, Supplier<Promise<StoreResult<Boolean>>> work)
            throws StartupException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var result = BlockingLoopCall.await(backups.loop(), work, part, ATTEMPT_TIMEOUT);
            if (!(result instanceof StoreResult.Failed<Boolean>(var failure))) return;
            if (failure.kind() == StoreFailure.Kind.REFUSED || attempt == MAX_ATTEMPTS)
                throw StartupException.of(
                        "cannot restore %s (%s). Repeat this command, with the settings that the cluster had"
                                .formatted(part, failure.message()));
            pause.sleep(RETRY_DELAY);
        }
    }
}
