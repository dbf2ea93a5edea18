package io.millrace.node.restore;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.StartupException;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.Backups;
import java.time.Duration;

/// The third step of a [Restore]. The only node has just been activated, so [Backups#restoreState] is repeated until
/// its partitions are open and its coordinators loaded.
final class RestoreCompletion {

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// About two minutes of attempts.
    private static final int MAX_ATTEMPTS = 2_400;

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    private final Backups backups;

    private final Pause pause;

    RestoreCompletion(Backups backups, Pause pause) {
        this.backups = backups;

        this.pause = pause;
    }

    void run(Backup backup) throws StartupException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            var result = BlockingLoopCall.await(
                    backups.loop(), () -> backups.restoreState(backup).result(), "the restore", ATTEMPT_TIMEOUT);
            if (!(result instanceof Result.Failed<?>(var failure))) return;
            if (failure.kind() == Failure.Kind.REFUSED || attempt == MAX_ATTEMPTS)
                throw StartupException.of(
                        "cannot restore %s. Repeat this command, with the settings that the cluster had"
                                .formatted(failure.message()));
            pause.sleep(RETRY_DELAY);
        }
    }
}
