package io.millrace.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Starts, stops, kills and pauses the processes of the nodes, which are numbered from 1. Belongs to the
/// thread of [Nemesis].
///
/// Node N has its data in the directory `nodeN`, its log in `nodeN.log` and its process id in `nodeN.pid`.
final class NodeProcesses {

    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(2);

    private final Path startScript;
    private final Path stateDir;
    private final NetworkPartitioner network;
    private final @Nullable Process[] processes;
    private final boolean[] isPaused;

    /// @param startScript the script that starts a node
    /// @param stateDir    the directory for the files of all nodes
    NodeProcesses(Path startScript, Path stateDir, NetworkPartitioner network, int count) {
        this.startScript = startScript;
        this.stateDir = stateDir;
        this.network = network;
        this.processes = new Process[count + 1];
        this.isPaused = new boolean[count + 1];
    }

    int count() {
        return processes.length - 1;
    }

    /// The partition directory on a node.
    Path partitionDir(int node, String topic, int partition) {
        return stateDir.resolve("node" + node).resolve("data").resolve(topic + "-" + partition);
    }

    /// Starts a node without data.
    void start(int node) throws IOException {
        spawn(node, "start");
    }

    /// Restarts nodes that are down, on their data, and resumes paused ones.
    void heal() throws Exception {
        for (int node = 1; node <= count(); node++) {
            if (isPaused[node]) signal(node, "CONT", false);
            isPaused[node] = false;
            if (processes[node] == null) spawn(node, "restart");
        }
    }

    /// Starts a node with its usual command on the data that it has now.
    void restart(int node) throws IOException {
        spawn(node, "restart");
    }

    boolean isRunning(int node) {
        var process = processes[node];
        return process != null && process.isAlive();
    }

    long pid(int node) {
        return requireRunning(node).pid();
    }

    /// Lets [#heal] start the node, without a report that it ended unexpectedly.
    void forget(int node) {
        processes[node] = null;
    }

    /// SIGKILL.
    void kill(int node) throws InterruptedException {
        var process = requireRunning(node);
        process.destroyForcibly();
        process.waitFor();
        processes[node] = null;
        isPaused[node] = false;
    }

    /// SIGTERM; returns when the node has shut down.
    void stop(int node) throws Exception {
        var process = requireRunning(node);
        process.destroy();
        if (!ConditionWait.until(SHUTDOWN_TIMEOUT, () -> !process.isAlive()))
            throw new IOException("node " + node + " does not stop");
        processes[node] = null;
    }

    /// SIGSTOP; returns when the process is stopped.
    void pause(int node) throws Exception {
        signal(node, "STOP", true);
        isPaused[node] = true;
    }

    /// Discards everything that a killed node had not synced. Its directory must be the mount point of the
    /// file system in `nodeN.img`.
    void discardUnsynced(int node) throws IOException, InterruptedException {
        var directory = stateDir.resolve("node" + node).toString();
        // FS_IOC_SHUTDOWN, without flushing the journal
        Shell.run(
                "python3",
                "-c",
                "import fcntl,os,struct,sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), "
                        + "0x8004587d, struct.pack('I', 2))",
                directory);
        Shell.run("umount", directory);
        Shell.run("mount", "-o", "loop", directory + ".img", directory);
    }

    /// Makes every node write a thread dump to its log (SIGQUIT). A JVM that is still starting is left out: it
    /// has no handler yet, and would end.
    void dumpThreads() throws IOException, InterruptedException {
        for (var process : processes) {
            if (process == null || !process.isAlive()) continue;
            var status = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"));
            var caught = status.stream()
                    .filter(line -> line.startsWith("SigCgt:"))
                    .findFirst()
                    .orElseThrow();
            boolean handlesQuit = (Long.parseUnsignedLong(caught.substring(7).strip(), 16) >> 2 & 1) == 1;
            if (handlesQuit) Shell.run("kill", "-QUIT", Long.toString(process.pid()));
        }
    }

    /// Returns nodes that ended unexpectedly, with their exit codes. Each is reported once.
    List<String> takeUnexpectedlyEnded() {
        var ended = new ArrayList<String>();
        for (int node = 1; node <= count(); node++) {
            var process = processes[node];
            if (process == null || process.isAlive()) continue;
            ended.add("node " + node + " with exit code " + process.exitValue());
            processes[node] = null;
        }
        return ended;
    }

    private void spawn(int node, String startCommand) throws IOException {
        // the process writes its id before it becomes the node, so that the clean-up of the script always finds it
        var pidFile = stateDir.resolve("node" + node + ".pid").toString();
        var command = new ArrayList<>(List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", pidFile));
        command.addAll(network.commandPrefix(node));
        command.addAll(List.of("setsid", startScript.toString(), startCommand, Integer.toString(node)));
        var log = stateDir.resolve("node" + node + ".log").toFile();
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
        process.getOutputStream().close();
        processes[node] = process;
    }

    private void signal(int node, String signal, boolean mustBeStopped) throws Exception {
        long pid = requireRunning(node).pid();
        Shell.run("kill", "-" + signal, Long.toString(pid));
        if (!ConditionWait.until(SIGNAL_TIMEOUT, () -> isStopped(pid) == mustBeStopped)) {
            throw new IOException("node " + node + " did not react to SIG" + signal);
        }
    }

    private static boolean isStopped(long pid) throws IOException {
        var line = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return line.charAt(line.lastIndexOf(')') + 2) == 'T';
    }

    private Process requireRunning(int node) {
        var process = processes[node];
        if (process == null) throw new IllegalStateException("node " + node + " is not running");
        return process;
    }
}
