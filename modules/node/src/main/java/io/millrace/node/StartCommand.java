package io.millrace.node;

import io.millrace.config.ConfigValues;
import io.millrace.model.system.LinuxFeature;
import io.millrace.model.system.StandardStream;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.cluster.PeerSetup;
import io.millrace.node.container.Container;
import io.millrace.node.container.ContainerSetup;
import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.restore.DryRun;
import io.millrace.node.restore.RestoreOptions;
import io.millrace.node.startup.ProductionChecklist;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.ratis.RatisMetadataLog;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements `millrace start`: runs a node in the foreground until a signal stops it.
final class StartCommand {

    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

    private StartCommand() {}

    /// Returns when the node has stopped.
    ///
    /// @param arguments the arguments after `start`
    static void run(List<String> arguments) throws StartupException, InterruptedException {
        long startNs = System.nanoTime();
        var options = StartOptions.parse(arguments);
        startPreloading();
        var settings = options.settings();
        for (var warning : settings.warnings()) LOG.info("{}", warning);
        if (options.isDryRun()) {
            var restore = options.restoreOptions()
                    .withKey(options.joinOptions(System.getenv()).key());
            var run = DryRun.of(ConfigValues.of(settings.texts()), restore, new SystemClock(), Thread::sleep);
            System.out.println(options.isJson() ? run.json() : run.text());
            return;
        }
        var setup = PeerSetup.of(settings.texts(), options.joinOptions(System.getenv()));
        if (!options.isVerbose() && StandardStream.ERROR.isTerminal()) StderrLogProvider.holdBackUntilReady();
        serve(setup.texts(), setup.options(), options.restoreOptions(), node -> bannerText(node, startNs));
    }

    /// The same for `start --container`.
    static void runInContainer() throws StartupException, InterruptedException {
        long startNs = System.nanoTime();
        startPreloading();
        var setup = ContainerSetup.of(Container.current());
        for (var note : setup.settings().warnings()) LOG.info("{}", note);
        for (var warning : setup.warnings()) LOG.warn("{}", warning);
        serve(
                setup.settings().texts(),
                setup.joinOptions(),
                RestoreOptions.NONE,
                node -> bannerText(node, startNs) + "\n" + kafkaReadyLine(node));
    }

    /// The Kafka modules of Testcontainers wait for one of these phrases.
    private static String kafkaReadyLine(NodeServer node) {
        return "For tools that wait for Kafka's log: Kafka Server started, [KafkaServer id="
                + node.config().nodeId() + "] started, Transitioning from RECOVERY to RUNNING";
    }

    private static void serve(
            Map<String, String> texts,
            JoinOptions joinOptions,
            RestoreOptions restoreOptions,
            Function<NodeServer, String> banner)
            throws StartupException, InterruptedException {
        for (var feature : LinuxFeature.values()) if (!feature.isEnabled()) feature.reportMissing(LOG::info);
        for (boolean isFirst = true; ; isFirst = false) {
            try (var node = NodeServer.open(texts, joinOptions, restoreOptions, new SystemClock())) {
                if (isFirst) announce(node, banner.apply(node));
                if (!awaitRecovery(node)) return;
            }
        }
    }

    private static void announce(NodeServer node, String banner) {
        StderrLogProvider.onReady(node.config().listeners().isLoopbackOnly());
        System.out.println(banner);
        System.out.flush();
        Thread.ofPlatform()
                .name("checklist")
                .daemon()
                .start(() -> ProductionChecklist.log(
                        node.config(), Runtime.getRuntime().maxMemory()));
    }

    private static void startPreloading() {
        Thread.ofPlatform().name("preload").daemon().start(StartCommand::preloadClasses);
    }

    /// Preloads classes that the main thread will need soon, while it reads settings and opens the log directory.
    private static void preloadClasses() {
        RatisMetadataLog.preload();
        var _ = ApiKeys.values(); // initialising this class reads the schemas of all messages
    }

    /// The text that is printed when the node is ready.
    ///
    /// @param startNs the start time, used if the operating system's start time of the process is unavailable
    static String bannerText(NodeServer node, long startNs) {
        return node.banner().format(Main.commandName(), startupMs(startNs));
    }

    /// Waits until the node has to start again, after a recovery of the quorum.
    ///
    /// @return false if a signal has stopped the node instead
    private static boolean awaitRecovery(NodeServer node) throws InterruptedException {
        var ending = new CountDownLatch(1);
        var stopped = new CountDownLatch(1);
        var hook = new Thread(
                () -> {
                    ending.countDown();
                    node.close();
                    flushLog();
                    stopped.countDown();
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        // the cluster has removed this node: shut down in order, with an exit code for failure
        var _ = node.removed().thenRun(() -> {
            // the other quorum does not know a node that is about to start again
            if (!node.recovered().isDone()) new Thread(() -> System.exit(1), "removed").start();
        });
        var _ = node.recovered().thenRun(ending::countDown);
        ending.await();
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) { // the process is ending, and the hook runs
            stopped.await();
            return false;
        }
    }

    private static void flushLog() {
        try {
            StderrLogProvider.flush();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the process ends anyway
        }
    }

    /// The time since the start of this process, including the launcher script, since that is how long the user
    /// waits. If the launcher had to build the project first, the time since the start of the JVM.
    private static long startupMs(long startNs) {
        if (Boolean.getBoolean("millrace.built"))
            return ManagementFactory.getRuntimeMXBean().getUptime();
        try {
            return processAgeMs(
                    Files.readString(Path.of("/proc/uptime")), Files.readString(Path.of("/proc/self/stat")));
        } catch (IOException | RuntimeException e) {
            LOG.debug("the start time of this process is unavailable", e);
            return (System.nanoTime() - startNs) / 1_000_000;
        }
    }

    /// The age of a process, from two files of Linux. Both count from the boot of the machine. `ProcessHandle`
    /// uses the wall clock instead, which can be off by a second.
    ///
    /// @param uptime the content of `/proc/uptime`: starts with the seconds since boot
    /// @param stat   the content of `/proc/PID/stat`: field 22 is the start time, in hundredths of a second since
    ///               boot; field 2 may contain spaces
    static long processAgeMs(String uptime, String stat) {
        var fieldsFromThree = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        double nowMs = 1000 * Double.parseDouble(uptime.substring(0, uptime.indexOf(' ')));
        return Math.round(nowMs - 10 * Double.parseDouble(fieldsFromThree[22 - 3]));
    }
}
