package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No start-up cache prevents the start of a real JVM. The program does nothing, so that its training is short.
@Tag("full")
class LauncherRealCacheTest {

    private static final String LOG = "-Xlog:aot,aot+codecache+init:file=aot.log::filecount=0";
    private static final String CACHE_IS_USED = "Using AOT-linked classes: true";

    private static Sandbox sandbox;
    private static Path home;
    private static Path cache;
    private static byte[] intact;

    @BeforeAll
    static void train(@TempDir Path folder) throws Exception {
        sandbox = new Sandbox(folder);
        home = sandbox.distribution();
        for (var jar : List.of("a.jar", "b.jar", "C.jar")) writeProgram(home.resolve("lib/" + jar));
        sandbox.set("JAVA_HOME", System.getProperty("java.home"));
        sandbox.set("MILLRACE_AOT", "on");
        sandbox.run(home, "prepare"); // there is no node, so only the command line gets a cache
        try (var files = Files.newDirectoryStream(home.resolve("aot"), "cli-*.aot")) {
            cache = files.iterator().next();
        }
        intact = Files.readAllBytes(cache);
        // as after a failed training, so that nothing is trained behind a test
        sandbox.write(home + "/aot/" + cache.getFileName().toString().replaceFirst("\\..*", ".failed"), "");
    }

    private static void writeProgram(Path jar) throws IOException {
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("io/millrace/cli/Main.class"));
            out.write(ClassFile.of()
                    .build(
                            ClassDesc.of("io.millrace.cli.Main"),
                            type -> type.withMethodBody(
                                    "main",
                                    MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String.arrayType()),
                                    ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC,
                                    code -> code.return_())));
        }
    }

    @BeforeEach
    void restore() throws IOException {
        Files.deleteIfExists(cache);
        Files.write(cache, intact);
        sandbox.set("MILLRACE_CLI_JVM_OPTS", "");
        sandbox.set("_JAVA_OPTIONS", "");
    }

    @Test
    void aCacheHasNoMachineCode() throws Exception {
        sandbox.set("_JAVA_OPTIONS", "-XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching -XX:+AOTStubCaching");
        var log = logOfStart("");
        assertTrue(log.contains(CACHE_IS_USED), log);
        assertTrue(log.contains("AOT Code Cache is empty"), log);
    }

    @ParameterizedTest
    @MethodSource("damages")
    void aDamagedCacheIsNotUsed(UnaryOperator<byte[]> damage) throws Exception {
        assertTrue(logOfStart("").contains(CACHE_IS_USED));
        var time = Files.getLastModifiedTime(cache);
        Files.write(cache, damage.apply(intact.clone()));
        Files.setLastModifiedTime(cache, time);
        assertFalse(logOfStart("").contains(CACHE_IS_USED));
    }

    static Stream<Named<UnaryOperator<byte[]>>> damages() {
        return Stream.of(
                Named.of("truncated", bytes -> Arrays.copyOf(bytes, bytes.length / 2)),
                Named.of("zeros after the header", bytes -> Arrays.copyOf(Arrays.copyOf(bytes, 4096), bytes.length)),
                Named.of("a flipped bit among the objects", bytes -> flip(bytes, bytes.length - 200_000)));
    }

    /// The launcher takes such a cache for intact, and the JVM refuses it.
    @Test
    void aCacheOfAnotherBuildOrArchitectureIsIgnoredSilently() throws Exception {
        int version = new String(intact, 0, 4096, StandardCharsets.ISO_8859_1).indexOf(" VM (");
        Files.write(cache, flip(intact.clone(), version));
        var sum = new ProcessBuilder("cksum").redirectInput(cache.toFile()).start();
        var crc = new String(sum.getInputStream().readAllBytes(), StandardCharsets.UTF_8).replaceFirst("(?s) .*", "");
        var name = cache.getFileName().toString().replaceFirst("\\.\\d+\\.", "." + crc + ".");
        var foreign = Files.move(cache, cache.resolveSibling(name));
        var log = logOfStart("");
        Files.delete(foreign);
        assertTrue(log.contains("different version or build"), log);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xshare:off", "-Xms2m", "-Xmn16256k", "-Xmx40g"})
    void optionsThatDoNotFitTheCacheStartWithoutIt(String options) throws Exception {
        assertFalse(logOfStart(options).contains(CACHE_IS_USED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC -Xms4m", "-XX:+UseParallelGC -Xms16m -Xmn8m"})
    void otherHeapsAndCollectorsUseTheCache(String options) throws Exception {
        sandbox.set("_JAVA_OPTIONS", options);
        assertTrue(logOfStart("").contains(CACHE_IS_USED));
    }

    private static byte[] flip(byte[] bytes, int position) {
        bytes[position] ^= 1;
        return bytes;
    }

    /// Runs the program, which must succeed without output. Returns what the JVM has logged about its cache.
    private static String logOfStart(String options) throws IOException, InterruptedException {
        sandbox.set("MILLRACE_CLI_JVM_OPTS", options + " " + LOG);
        var outcome = sandbox.run(home, "version");
        assertEquals(List.of(), outcome.out());
        assertEquals(0, outcome.exit(), outcome.err());
        return Files.readString(sandbox.path("aot.log"));
    }
}
