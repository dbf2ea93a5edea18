package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the compiled classes against [ModuleRules]. Maven keeps modules apart; this test also finds I/O, clocks
/// and randomness in deterministic code, libraries outside the modules that wrap them, and cycles between
/// packages.
@Tag("checks")
class ModuleDependencyTest {

    private static final String NULL_MARKED = "org/jspecify/annotations/NullMarked";

    /// The checkout: the parent of this module's folder.
    private static final Path CHECKOUT = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolveSibling(".")
            .normalize();

    /// Reading all classes takes seconds, so the tests share the result.
    private static final Map<Path, List<ClassReferences>> CLASSES_BY_MODULE = new HashMap<>();

    @TempDir
    Path scratch;

    @Test
    void noClassBreaksARule() throws IOException {
        var found = new TreeSet<String>();
        for (var references : everyClass()) found.addAll(ModuleRules.violations(references));
        assertEquals("", String.join("\n", found));
    }

    @Test
    void packagesDependOnEachOtherOneWayOnly() throws IOException {
        var graph = new TreeMap<String, Set<String>>();
        for (var references : everyClass()) {
            var used = graph.computeIfAbsent(ModuleRules.packageOf(references.name()), _ -> new TreeSet<>());
            references.classes().stream()
                    .filter(name -> name.startsWith("io/millrace/"))
                    .map(ModuleRules::packageOf)
                    .forEach(used::add);
        }
        assertEquals(List.of(), PackageCycles.in(graph));
    }

    @Test
    void everyPackageIsNullMarked() throws IOException {
        var packages = new TreeSet<String>();
        var marked = new TreeSet<String>();
        for (var references : everyClass()) {
            String itsPackage = ModuleRules.packageOf(references.name());
            packages.add(itsPackage);
            if (references.name().endsWith("/package-info")
                    && references.annotations().contains(NULL_MARKED)) {
                marked.add(itsPackage);
            }
        }
        packages.removeAll(marked);
        assertEquals(Set.of(), packages, "packages without a package-info.java with @NullMarked");
    }

    @Test
    void everyModuleKeepsToItsOwnPackages() throws IOException {
        for (var module : modules()) {
            for (var references : classesIn(module)) {
                assertEquals(
                        module.getFileName().toString(),
                        ModuleRules.moduleContaining(references.name()),
                        references.name() + " is in " + module);
            }
        }
    }

    @Test
    void everyModuleWithSourcesIsCompiledAndHasALayer() throws IOException {
        for (var module : modules()) {
            String name = module.getFileName().toString();
            assertTrue(ModuleRules.LAYERS.containsKey(name), name + " has sources and no layer");
            assertFalse(classesIn(module).isEmpty(), name + " has sources and no compiled classes");
        }
    }

    /// Samples of the rules, so that a mistake in their tables does not allow everything unnoticed.
    @ParameterizedTest
    @CsvSource({
        "wire, model, true",
        "model, wire, false",
        "disk, model, true",
        "disk, logdir, false",
        "logdir, disk, true",
        "logdir, log, false",
        "log, disk, true",
        "log, logdir, true",
        "log, model, true",
        "log, wire, false",
        "log, net, false",
        "net, log, false",
        "net, wire, false",
        "metadata, log, false",
        "metadata, coordinator, false",
        "coordinator, model, true",
        "coordinator, replica, false",
        "registry, coordinator, false",
        "cli, registry, true",
        "replica, log, true",
        "replica, coordinator, false",
        "replica, quorum, false",
        "replica, rpc, true",
        "quorum, rpc, true",
        "quorum, log, false",
        "quorum, disk, true",
        "quorum, logdir, false",
        "cli, log, false",
        "quorum, replica, false",
        "rpc, log, false",
        "rpc, wire, true",
        "broker, http, false",
        "broker, coordinator, true",
        "http, broker, false",
        "http, replica, false",
        "http, log, false",
        "node, broker, true",
        "node, cli, false",
        "cli, node, false",
        "cli, broker, false",
        "cli, wire, true",
        "sim, log, true",
        "sim, disk, true",
        "sim, wire, true",
        "sim, net, true",
        "sim, metadata, true",
        "sim, replica, true",
        "sim, broker, true",
        "sim, node, true",
        "sim, http, false",
        "node, sim, false",
        "cli, sim, false",
    })
    void layersAreAsDocumented(String from, String to, boolean allowed) {
        assertEquals(allowed, ModuleRules.mayDependOn(from, to), from + " on " + to);
    }

    @Test
    void aThreadInDeterministicCodeIsFound() throws IOException {
        assertFinds(
                "io/millrace/metadata/Sleeper -> java/lang/Thread (metadata is deterministic)",
                "metadata.Sleeper",
                """
                package io.millrace.metadata;
                class Sleeper { void rest() throws InterruptedException { Thread.sleep(1); } }
                """);
    }

    @Test
    void aClockInDeterministicCodeIsFound() throws IOException {
        assertFinds(
                "io/millrace/coordinator/Watcher -> java/lang/System#nanoTime (coordinator is deterministic)",
                "coordinator.Watcher",
                """
                package io.millrace.coordinator;
                class Watcher { long now() { return System.nanoTime(); } }
                """);
    }

    @Test
    void aLockThatOnlyASignatureNamesIsFound() throws IOException {
        assertFinds(
                "io/millrace/coordinator/Waiter -> java/util/concurrent/CountDownLatch (coordinator is deterministic)",
                "coordinator.Waiter",
                """
                package io.millrace.coordinator;
                interface Waiter { void on(java.util.List<java.util.concurrent.CountDownLatch> latches); }
                """);
    }

    @Test
    void deterministicCodeMayCopyArraysAndReadBuffers() throws IOException {
        assertEquals(Set.of(), ModuleRules.violations(compile("metadata.Copier", """
                package io.millrace.metadata;
                class Copier {
                    byte[] copy(java.nio.ByteBuffer from) {
                        var to = new byte[8];
                        System.arraycopy(from.array(), 0, to, 0, 8);
                        return to;
                    }
                }
                """)));
    }

    @Test
    void aDependencyInTheSameLayerIsFound() throws IOException {
        assertFinds(
                "io/millrace/net/Peeping -> io/millrace/log/Secret (net must not depend on log)", "net.Peeping", """
                package io.millrace.net;
                class Peeping { io.millrace.log.Secret secret; }
                """);
    }

    @Test
    void ratisOutsideItsPackageIsFound() throws IOException {
        assertFinds(
                "io/millrace/node/Voter -> org/apache/ratis/server/RaftServer (allowed in [quorum/ratis])",
                "node.Voter",
                """
                package io.millrace.node;
                class Voter { org.apache.ratis.server.RaftServer server; }
                """);
    }

    @Test
    void anInternalTypeOfTheBrokerIsFound() throws IOException {
        assertFinds(
                "io/millrace/node/Peeping -> io/millrace/broker/request/Inner (internal to broker)",
                "node.Peeping",
                """
                package io.millrace.node;
                class Peeping { io.millrace.broker.request.Inner inner; }
                """);
    }

    @Test
    void aCycleBetweenPackagesIsFound() {
        var graph = Map.of("a", Set.of("a", "b"), "b", Set.of("c"), "c", Set.of("b"), "d", Set.of("a"));
        assertEquals(List.of("b -> c -> b"), PackageCycles.in(new TreeMap<>(graph)));
    }

    @Test
    void aFileOutsideTheModulesForFilesIsFound() throws IOException {
        assertFinds(
                "io/millrace/replica/Scribe -> java/nio/channels/FileChannel (allowed in [certificate, cli, disk, dist, "
                        + "node, quorum, store])",
                "replica.Scribe",
                """
                package io.millrace.replica;
                class Scribe { java.nio.channels.FileChannel file; }
                """);
    }

    @Test
    void moreOfKafkaClientsThanTwoTypesIsFound() throws IOException {
        assertFinds(
                "io/millrace/log/Reader -> org/apache/kafka/common/TopicPartition (log may use Uuid and Errors only)",
                "log.Reader",
                """
                package io.millrace.log;
                class Reader {
                    org.apache.kafka.common.Uuid allowed;
                    org.apache.kafka.common.TopicPartition refused;
                }
                """);
    }

    @Test
    void aCollectionOrderedByIdentityIsFound() throws IOException {
        assertFinds("io/millrace/broker/Dice -> java/util/Map#copyOf (broker is simulated)", "broker.Dice", """
                package io.millrace.broker;
                class Dice { java.util.Map<String, String> all = java.util.Map.copyOf(new java.util.HashMap<>()); }
                """);
    }

    @Test
    void randomnessWithoutASeedIsFound() throws IOException {
        assertFinds(
                "io/millrace/replica/Dice -> java/util/Random#<init>() (replica is simulated)", "replica.Dice", """
                package io.millrace.replica;
                class Dice {
                    java.util.Random seeded = new java.util.Random(7);
                    java.util.Random other = new java.util.Random();
                }
                """);
    }

    @Test
    void aThreadInSimulatedCodeIsFound() throws IOException {
        assertFinds("io/millrace/node/Worker -> java/lang/Thread#<init> (node is simulated)", "node.Worker", """
                package io.millrace.node;
                class Worker { Thread thread = new Thread(() -> {}); }
                """);
    }

    @Test
    void theListOfAdminUsersShrinksWithTheCode() throws IOException {
        var users = everyClass().stream()
                .filter(AdministrationRules::usesAdmin)
                .map(AdministrationRules::sourceOf)
                .toList();
        assertEquals(new TreeSet<>(AdministrationRules.ADMIN_USERS), new TreeSet<>(users));
    }

    @Test
    void theListOfReadersOfOwnTopicSettingsShrinksWithTheCode() throws IOException {
        var readers = everyClass().stream()
                .filter(ModuleRules::readsOwnTopicSettings)
                .map(AdministrationRules::sourceOf)
                .toList();
        assertEquals(new TreeSet<>(ModuleRules.OWN_TOPIC_SETTINGS_READERS), new TreeSet<>(readers));
    }

    @Test
    void aRequestInARouteIsFound() throws IOException {
        assertFinds(
                "io/millrace/http/rest/Twin -> org/apache/kafka/common/message/FetchRequestData (use the module client)",
                "http.rest.Twin",
                "package io.millrace.http.rest; class Twin { org.apache.kafka.common.message.FetchRequestData fetch; }");
    }

    @Test
    void aVagueNameIsFound() throws IOException {
        assertFinds("io/millrace/broker/TopicManager has a name that says nothing", "broker.TopicManager", """
                package io.millrace.broker;
                class TopicManager {}
                """);
    }

    private void assertFinds(String violation, String className, String source) throws IOException {
        assertEquals(Set.of(violation), ModuleRules.violations(compile(className, source)));
    }

    /// Compiles `source` as `io.millrace.<className>`, beside two classes that it may refer to.
    private ClassReferences compile(String className, String source) throws IOException {
        var file = scratch.resolve("Counterexample").resolve(className.substring(className.indexOf('.') + 1) + ".java");
        var secret = scratch.resolve("Secret.java");
        var inner = scratch.resolve("Inner.java");
        Files.createDirectories(file.getParent());
        Files.writeString(file, source);
        Files.writeString(secret, "package io.millrace.log; public class Secret {}");
        Files.writeString(inner, "package io.millrace.broker.request; public class Inner {}");
        int code = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-d",
                        scratch.toString(),
                        secret.toString(),
                        inner.toString(),
                        file.toString());
        assertEquals(0, code, "the counterexample compiles");
        return ClassReferences.of(
                Files.readAllBytes(scratch.resolve("io/millrace").resolve(className.replace('.', '/') + ".class")));
    }

    private static List<ClassReferences> everyClass() throws IOException {
        var all = new ArrayList<ClassReferences>();
        for (var module : modules()) all.addAll(classesIn(module));
        assertFalse(all.isEmpty(), "no classes below " + CHECKOUT);
        return all;
    }

    private static List<ClassReferences> classesIn(Path module) throws IOException {
        var classes = CLASSES_BY_MODULE.get(module);
        if (classes == null) {
            classes = classFilesIn(module).stream().map(ClassReferences::of).toList();
            CLASSES_BY_MODULE.put(module, classes);
        }
        return classes;
    }

    /// Every compiled class of the modules.
    static List<byte[]> classFiles() throws IOException {
        var all = new ArrayList<byte[]>();
        for (var module : modules()) all.addAll(classFilesIn(module));
        return all;
    }

    private static List<byte[]> classFilesIn(Path module) throws IOException {
        var classes = module.resolve("target/classes");
        if (!Files.isDirectory(classes)) return List.of();
        try (var files = Files.walk(classes)) {
            var found = new ArrayList<byte[]>();
            for (var file : files.filter(f -> f.toString().endsWith(".class")).toList())
                found.add(Files.readAllBytes(file));
            return found;
        }
    }

    /// The modules that hold code of the product.
    private static List<Path> modules() throws IOException {
        var modules = new ArrayList<>(new ModuleSources(CHECKOUT).modules());
        modules.add(CHECKOUT.resolve("dist"));
        return modules;
    }
}
