package io.millrace.node.restore;

import io.millrace.metadata.command.StoreCommand;
import io.millrace.net.Loop;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The step of a start in which a recovered cluster reads the newest backup in its object store. So tiered topics
/// usually have leaders when `millrace cluster recover` ends. Runs on the main thread.
public final class BackupWait {

    private static final Logger LOG = LoggerFactory.getLogger(BackupWait.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);

    /// After ten seconds the node serves the topics that do not need the store.
    private static final int MAX_POLLS = 200;

    private BackupWait() {}

    /// Called when the node is active, before it listens for clients.
    ///
    /// @param hasStore whether this node has an object store
    public static void run(Quorum quorum, Loop loop, boolean hasStore, Pause pause)
            throws StartupException, InterruptedException {
        for (int poll = 0; poll < MAX_POLLS && quorum.image().remoteLogs().isRecovering(); poll++)
            pause.sleep(POLL_INTERVAL);
        var logs = quorum.image().remoteLogs();
        if (!logs.isRecovering()) return;
        // decided only after the wait, because another node may have the store
        boolean isStoreGivenUp = !hasStore && !logs.hasObjects();
        if (isStoreGivenUp)
            BlockingLoopCall.await(
                    loop,
                    () -> quorum.submitWithRetries(new StoreCommand.CompleteRecovery(0), loop),
                    "the controller",
                    COMMAND_TIMEOUT);
        else LOG.warn("tiered topics have no leaders until a node has read the newest backup in the object store");
    }
}
