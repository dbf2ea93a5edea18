package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.quorum.OfflineMetadataLog;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisClassPathTest {

    @Test
    void nothingIsWrittenIfTheFileOperationsOfRatisComeFirst(@TempDir Path dir) throws Exception {
        try (var loader = new RatisFirstLoader()) {
            var type = loader.loadClass(RatisMetadataLog.class.getName());
            var log = (MetadataLog) type.getConstructor(Path.class, String.class, int.class)
                    .newInstance(dir.resolve("metadata"), "one", 1);

            var refusal = assertThrows(IOException.class, () -> OfflineMetadataLog.create(log, ClusterImage.EMPTY));

            assertTrue(
                    String.valueOf(refusal.getMessage()).contains("put the jar of quorum before ratis-common"),
                    refusal::toString);
            assertFalse(Files.exists(dir.resolve("metadata")));
        }
    }

    /// Loads our package again, and `FileUtils` from the jar of Ratis.
    private static final class RatisFirstLoader extends URLClassLoader {

        RatisFirstLoader() {
            super(
                    new URL[] {locationOf(TimeDuration.class), locationOf(RatisMetadataLog.class)},
                    RatisFirstLoader.class.getClassLoader());
        }

        private static URL locationOf(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.millrace.quorum.ratis.") && !name.equals(FileUtils.class.getName()))
                return super.loadClass(name, resolve);
            var loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
