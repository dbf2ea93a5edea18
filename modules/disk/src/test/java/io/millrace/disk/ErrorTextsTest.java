package io.millrace.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.disk.local.LocalDisk;
import io.millrace.model.system.Errno;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Errors are recognized whatever the C library calls them, as musl and other languages have other texts. Needs
/// `cc`.
@Tag("full")
class ErrorTextsTest {

    private static final String OTHER_TEXTS = """
            #include <stdio.h>
            int __xpg_strerror_r(int number, char *text, size_t size) {
                snprintf(text, size, "erreur num\\303\\251ro %d", number);
                return 0;
            }
            """;

    @TempDir
    private Path dir;

    @Test
    void errorsAreRecognizedByTheirNumbers() throws Exception {
        Files.writeString(dir.resolve("texts.c"), OTHER_TEXTS);
        assertEquals(List.of(), run("cc -shared -fPIC -o texts.so texts.c"));

        // the first socket makes the JVM open every jar, in search of a selector provider
        var classPath = System.getProperty("java.class.path");
        int maxFiles = classPath.split(":", -1).length + 50;
        var command = "ulimit -n " + maxFiles
                + " && LC_ALL=C.UTF-8 LD_PRELOAD=$PWD/texts.so exec \"$0\" -XX:TieredStopAtLevel=1"
                + " --enable-native-access=ALL-UNNAMED -cp \"$1\" \"$2\"";
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        assertEquals(
                List.of(
                        "TransientDiskException: /dev/full: erreur numéro 24",
                        "DiskFullException: erreur numéro 28",
                        "refused: true",
                        "IOException: erreur numéro 21"),
                run(command, java, classPath, Failures.class.getName()));
    }

    private List<String> run(String script, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("sh", "-c", script));
        command.addAll(List.of(arguments));
        var errors = dir.resolve("errors");
        var process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectError(errors.toFile())
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output + Files.readString(errors));
        return output.lines().toList();
    }

    /// Provokes errors, and prints what they are taken for.
    static final class Failures {

        private static final Path FULL = Path.of("/dev/full");

        private Failures() {}

        public static void main(String[] args) throws Exception {
            var disk = new LocalDisk();
            // a node has its classes in open jars, but may not have called the C library yet
            for (var name : List.of("Errno", "Errno$Texts", "ErrorTexts"))
                Class.forName("io.millrace.model.system." + name, false, Errno.class.getClassLoader());
            var _ = List.of(TransientDiskException.class, DiskFullException.class);

            print(withoutDescriptors(disk));
            try (var file = disk.openToAppend(FULL)) {
                file.append(new ByteBuffer[] {ByteBuffer.allocate(1)}, 1);
            } catch (IOException e) {
                print(e);
            }
            connectToAClosedPort();
            try (var directory = disk.openToRead(Path.of("/"))) {
                directory.read(ByteBuffer.allocate(1), 0);
            } catch (IOException e) {
                print(e);
            }
        }

        private static IOException withoutDescriptors(Disk disk) throws IOException {
            var open = new ArrayList<DiskFile>();
            try {
                while (true) open.add(disk.openToRead(FULL));
            } catch (IOException e) {
                for (var file : open) file.close();
                return e;
            }
        }

        /// A socket that is bound, but does not listen, keeps its port from other programs.
        private static void connectToAClosedPort() throws IOException {
            try (var bound = SocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
                SocketChannel.open(bound.getLocalAddress()).close();
            } catch (IOException e) {
                System.out.println("refused: " + Errno.isReasonOf(e, Errno.ECONNREFUSED));
            }
        }

        private static void print(IOException failure) {
            System.out.println(failure.getClass().getSimpleName() + ": " + failure.getMessage());
        }
    }
}
