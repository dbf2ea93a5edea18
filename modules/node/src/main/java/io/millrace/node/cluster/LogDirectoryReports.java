package io.millrace.node.cluster;

import io.millrace.log.directory.LogDirectories;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the controller which replicas are back with their log directory, and which are gone with it, before this
/// node may lead them.
public final class LogDirectoryReports {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryReports.class);

    private LogDirectoryReports() {}

    public static void send(LogDirectories directories, NodeRegistration registration)
            throws StartupException, InterruptedException {
        try {
            reportReturn(directories, registration);
            reportLoss(directories, registration);
        } catch (IOException e) {
            throw DataDirSetup.startupException(directories.main().dir(), e);
        }
    }

    private static void reportReturn(LogDirectories directories, NodeRegistration registration)
            throws IOException, StartupException, InterruptedException {
        var returned = directories.returnedPartitions();
        if (returned.isEmpty()) return;
        registration.reportReturn(returned);
        directories.onReturnReported(returned.keySet());
    }

    private static void reportLoss(LogDirectories directories, NodeRegistration registration)
            throws IOException, StartupException, InterruptedException {
        var lost = directories.lostPartitions();
        if (lost.isEmpty()) return;
        LOG.warn(
                "a log directory with {} partitions is gone: they are restored from other nodes, or offline if there is"
                        + " no other copy",
                lost.size());
        directories.onLossReported(lost, registration.reportLoss(lost));
    }
}
