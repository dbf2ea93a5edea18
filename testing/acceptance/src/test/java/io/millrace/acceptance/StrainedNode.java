package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// A node with a heap of 256 MiB and a [LargeState], which must survive whatever one client sends.
///
/// A bystander writes while the node works on a request. Work is measured as CPU time of the node, so a busy
/// machine does not change the verdict. Findings are collected, and a node that has failed is replaced, so one run
/// shows all findings.
final class StrainedNode implements AutoCloseable {

    /// The deadline against hangs, for the response and for each write of the bystander.
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration MAX_CPU_PER_REQUEST = Duration.ofSeconds(10);

    /// How much the node may work on other things while one write of the bystander waits.
    private static final Duration MAX_CPU_PER_WRITE = Duration.ofSeconds(3);

    private static final long WRITE_INTERVAL_MS = 50;
    private static final int MAX_LOG_CHARS_PER_REQUEST = 8 << 20;
    private static final String BYSTANDER_TOPIC = "bystander";
    private static final String NO_OUTCOME = "no outcome";

    private final Map<String, String> settings;
    private final List<String> findings = new ArrayList<>();
    private BrokerProcess broker;
    private LargeState state;
    private int requests;

    /// Starts the node, and returns when it has its state.
    ///
    /// @param settings besides those that make the node check the permissions of each request, and grant them
    StrainedNode(Map<String, String> settings) {
        this.settings = new HashMap<>(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true",
                "super.users", "User:admin",
                "http.anonymous.ok", "true"));
        this.settings.putAll(settings);
        broker = startBroker(this.settings);
        state = fill(broker);
    }

    /// Sends one request, and records a finding unless the node deals with it.
    ///
    /// @param what    names the request in the output
    /// @param request returns how the node has answered or refused, and throws if it has done neither
    /// @return false if there is a finding. Then [#broker] and [#state] may be new
    boolean strain(String what, Callable<String> request) {
        return strain(what, 1, request);
    }

    /// The same for `count` requests at once.
    boolean strain(String what, int count, Callable<String> request) {
        requests += count;
        int logLines = broker.log().size();
        var cpuBefore = cpuTime();
        long startNs = System.nanoTime();
        var problems = new ArrayList<String>();
        var outcome = writeDuring(request, problems);
        var cpu = cpuTime().minus(cpuBefore);
        if (cpu.compareTo(MAX_CPU_PER_REQUEST.multipliedBy(count)) > 0)
            problems.add("it took " + cpu.toSeconds() + " s of CPU time");
        var log = broker.log();
        checkLog(log.subList(logLines, log.size()), problems);
        if (!broker.process().isAlive())
            problems.add("the node has ended: "
                    + broker.process().lines().stream()
                            .filter(line -> line.contains("Error"))
                            .toList());
        System.out.printf(
                "%s: %s; %d ms, %d ms of CPU %s%n",
                what, outcome, (System.nanoTime() - startNs) / 1_000_000, cpu.toMillis(), problems);
        if (problems.isEmpty()) return true;
        findings.add(what + ": " + String.join("; ", problems));
        if (outcome.equals(NO_OUTCOME) || !broker.process().isAlive()) reset();
        return false;
    }

    /// The bystander has a connection to each of the two event loops. Its first write ends before the request, so
    /// its partition is awake. Its last write begins after the response.
    private String writeDuring(Callable<String> request, List<String> problems) {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        try (var first = RawConnection.connect(broker.port(), TIMEOUT);
                var second = RawConnection.connect(broker.port(), TIMEOUT)) {
            write(first, problems);
            var response = new FutureTask<>(request);
            Thread.ofPlatform().daemon().start(response);
            while (System.nanoTime() - deadlineNs < 0) {
                try {
                    var outcome = response.get(WRITE_INTERVAL_MS, TimeUnit.MILLISECONDS);
                    write(first, problems);
                    return outcome;
                } catch (TimeoutException _) {
                    write(first, problems);
                    write(second, problems);
                }
            }
            problems.add("there is no response");
        } catch (ExecutionException e) {
            problems.add("the request has failed with " + e.getCause());
        } catch (IOException e) {
            problems.add("the bystander cannot write: " + e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return NO_OUTCOME;
    }

    private void write(RawConnection bystander, List<String> problems) throws IOException {
        var before = cpuTime();
        var written = BatchRequests.send(bystander, BYSTANDER_TOPIC, 0, BatchRequests.uncompressed("a"));
        if (written.errorCode() != 0) {
            var log = broker.log();
            throw new IOException(
                    "error " + written.errorCode() + ", after " + log.subList(Math.max(0, log.size() - 3), log.size()));
        }
        var waited = cpuTime().minus(before);
        if (waited.compareTo(MAX_CPU_PER_WRITE) > 0)
            problems.add("the bystander waited for " + waited.toSeconds() + " s of CPU time");
    }

    private static void checkLog(List<String> lines, List<String> problems) {
        long chars = lines.stream().mapToLong(String::length).sum();
        if (chars > MAX_LOG_CHARS_PER_REQUEST) problems.add("the node has logged " + chars + " characters");
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).contains(" ERROR ") && !lines.get(i).contains("OutOfMemoryError")) continue;
            var error = lines.stream().skip(i).limit(4).map(line -> line.substring(0, Math.min(line.length(), 300)));
            problems.add("the node has logged " + error.toList());
            return;
        }
    }

    /// Zero if the node has ended.
    private Duration cpuTime() {
        return ProcessHandle.of(broker.process().pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElse(Duration.ZERO);
    }

    /// Replaces the node with a new node that has the original state, and other ports.
    void reset() {
        broker.close();
        broker = startBroker(settings);
        state = fill(broker);
    }

    /// Takes all permissions from the clients, except for the bystander's writes. Only [#reset] gives them back.
    void revokePermissions() throws ExecutionException, InterruptedException {
        var acls = new ArrayList<AclBinding>();
        acls.add(allow("User:ANONYMOUS", ResourceType.TOPIC, BYSTANDER_TOPIC));
        for (var type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID))
            acls.add(allow("User:other", type, "*"));
        acls.add(allow("User:other", ResourceType.CLUSTER, "kafka-cluster"));
        try (var admin = broker.admin()) {
            admin.createAcls(acls).all().get();
        }
    }

    private static AclBinding allow(String principal, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static BrokerProcess startBroker(Map<String, String> settings) {
        // whatever a request names as a host, the node asks no name server for it
        var millrace = new Millrace(
                Millrace.launcher(), " -Xmx256m -XX:ActiveProcessorCount=2 -Djdk.net.hosts.file=/etc/hosts");
        return BrokerProcess.start(millrace, settings, BrokerSetup.Detour.NONE);
    }

    private static LargeState fill(BrokerProcess broker) {
        try (var rpc = RawConnection.connect(broker)) {
            LargeState.createTopics(rpc, List.of(BYSTANDER_TOPIC), 1);
            return LargeState.create(rpc);
        } catch (IOException e) {
            broker.close();
            throw new UncheckedIOException(e);
        } catch (AssertionError e) {
            broker.close();
            throw e;
        }
    }

    BrokerProcess broker() {
        return broker;
    }

    LargeState state() {
        return state;
    }

    /// Fails with all findings since the last call.
    ///
    /// @param context for the message, such as the seed
    void assertNoFindings(String context) {
        var found = String.join("\n", findings);
        System.out.printf("%d requests, %d findings%n", requests, findings.size());
        findings.clear();
        requests = 0;
        assertEquals("", found, context);
    }

    @Override
    public void close() {
        broker.close();
    }
}
