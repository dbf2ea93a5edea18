package io.millrace.node.container;

import static io.millrace.node.container.FakeContainer.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataVolumesTest {

    private final FakeContainer container;

    DataVolumesTest(@TempDir Path root) throws IOException {
        container = FakeContainer.in(root);
    }

    @Test
    void aDirectoryOutsideOfAllVolumesIsNotUsed() throws Exception {
        assertEquals(container.path("var/lib/millrace"), logDirs("KAFKA_LOG_DIRS=/tmp/logs"));
        assertContains("KAFKA_LOG_DIRS has no effect", container.log("KAFKA_LOG_DIRS=/tmp/logs"));
    }

    @Test
    void aConfiguredDirectoryInAVolumeIsUsed() throws Exception {
        container.mount("my disk");
        assertEquals(container.path("my disk/logs"), logDirs("KAFKA_LOG_DIRS=/my disk/logs/"));
        assertContains("only some", container.refusal("KAFKA_LOG_DIRS=/my disk/logs,/other"));
    }

    @Test
    void aVolumeAmongTheSettingsIsUsedOnlyOnRequest() throws Exception {
        container.mount("etc/kafka/data");
        assertEquals(container.path("etc/kafka/data"), logDirs("KAFKA_LOG_DIRS=/etc/kafka/data"));
        assertEquals(container.path("var/lib/millrace"), logDirs());
        container.write("etc/kafka/data/cluster.key", "");
        assertContains("etc/kafka/data has the data of a node", container.refusal());
    }

    @Test
    void theVolumeOfKafkasImageIsUsed() throws Exception {
        container.mount("bitnami");
        assertEquals(container.path("bitnami/kafka/data"), logDirs());
    }

    @Test
    void aVolumeForTemporaryFilesIsUsedOnlyOnRequest() throws Exception {
        container.mount("tmp");
        assertContains("the data is in the volume at /tmp", container.log("KAFKA_LOG_DIRS=/tmp/logs"));
        assertEquals(container.path("var/lib/millrace"), logDirs());
    }

    @Test
    void aNewVolumeDoesNotHideTheDataAndIsReported() throws Exception {
        container.writeNodeData();
        container.mount("var/lib/kafka/data");
        assertEquals(container.path("var/lib/millrace"), logDirs());
        assertContains("var/lib/kafka/data is not used", container.log());
    }

    @Test
    void theDataOfASecondNodeIsReported() throws Exception {
        container.writeNodeData();
        container.mount("var/lib/kafka/data");
        container.write("var/lib/kafka/data/cluster.key", "");
        assertContains("var/lib/millrace also has the data of a node", container.log());
    }

    @ParameterizedTest
    @ValueSource(strings = {"meta.properties", "orders-0/00000000000000000000.log"})
    void kafkasDataIsRefusedInAnyDirectory(String file) throws Exception {
        container.mount("disks");
        container.write("disks/b/" + file, "");
        assertContains("disks/b has data of Apache Kafka", container.refusal("KAFKA_LOG_DIRS=/disks/a,/disks/b"));
    }

    @Test
    void aDirectoryWhoseDiskHasFailedIsNotTakenForKafkas() throws Exception {
        container.writeNodeData();
        container.mount("disk");
        container.write("disk/meta.properties", "");
        assertContains(container.path("disk"), logDirs("KAFKA_LOG_DIRS=/var/lib/millrace,/disk"));
    }

    @Test
    void aChangedVariableDoesNotHideTheData() throws Exception {
        container.mount("srv");
        container.write("srv/a/cluster.key", "");
        assertContains("srv/a has the data of a node", container.refusal("KAFKA_LOG_DIRS=/srv/b"));
        assertContains("srv/a has the data of a node", container.refusal());
        assertContains("srv/a has the data of a node", container.refusal("KAFKA_LOG_DIRS=/srv"));
        Files.createDirectory(container.root().resolve("srv/b"));
        assertEquals(container.path("srv/b"), logDirs("KAFKA_LOG_DIRS=/srv/b"));
    }

    @Test
    void unknownVolumesDoNotCountAsNoVolumes() throws Exception {
        Files.delete(container.root().resolve("proc/self/mounts"));
        assertContains("the volumes are unknown", container.refusal());
    }

    private String logDirs(String... variables) throws StartupException {
        return container.settings(variables).getOrDefault("log.dirs", "");
    }
}
