package io.millrace.quorum.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerAddressesTest {

    @TempDir
    Path dir;

    @Test
    void theLastAddressesAreKnownAfterARestart() throws Exception {
        var file = dir.resolve("nodes");
        var first = PeerAddressFile.open(file, 1);
        first.addresses().update(2, new HostPort("10.0.0.2", 9093));
        first.addresses().update(3, new HostPort("::1", 9093));
        first.addresses().update(2, new HostPort("10.0.0.9", 9093));
        first.close();

        var next = PeerAddressFile.open(file, 1).addresses();
        assertEquals(Optional.of(new HostPort("10.0.0.9", 9093)), next.addressOf(2));
        assertEquals(Optional.of(new HostPort("::1", 9093)), next.addressOf(3));
        assertEquals(List.of(2, 3), next.others());
    }

    @Test
    void nothingIsWrittenAfterTheFileIsClosed() throws IOException {
        var file = PeerAddressFile.open(dir.resolve("nodes"), 1);
        file.close();
        file.addresses().update(2, new HostPort("10.0.0.2", 9093));
        file.close();
        assertTrue(Files.notExists(dir.resolve("nodes")));
    }

    @Test
    void noAddressIsKeptForThisNodeOrForNodesWithoutAnId() throws IOException {
        var known = PeerAddressFile.open(dir.resolve("nodes"), 1).addresses();
        known.update(1, new HostPort("10.0.0.1", 9093));
        known.update(-1, new HostPort("10.0.0.7", 9093));
        known.update(4, new HostPort("10.0.0.4", 0));
        assertTrue(known.others().isEmpty());
    }

    /// Otherwise the next start would look for it.
    @Test
    void aNodeThatHasLeftTheClusterIsNotStored() {
        var stored = new ArrayList<String>();
        var known = new PeerAddresses(1, "1 10.0.0.1:9093\n2 10.0.0.2:9093\n", stored::add);
        known.updateFrom(ClusterImage.EMPTY.after(List.of(registered(1), registered(2), new NodeRemoved(2)), 3));
        assertEquals(List.of(), known.others());
        assertEquals(List.of("1 10.0.0.1:9093\n"), stored);
    }

    /// In a new cluster, others may register before the first node, which is the controller.
    @Test
    void theAddressOfANodeThatHasNotRegisteredYetIsKept() {
        var known = new PeerAddresses(2, "1 10.0.0.1:9093\n", _ -> {});
        known.updateFrom(ClusterImage.EMPTY.after(List.of(registered(2)), 1));
        assertEquals(Optional.of(new HostPort("10.0.0.1", 9093)), known.addressOf(1));
    }

    @Test
    void anAnnouncedAddressOutlastsAnOlderRegistration() {
        var known = new PeerAddresses(1, "", _ -> {});
        var moved = new HostPort("10.0.1.2", 9093);
        var registered = new HostPort("10.0.0.3", 9093);
        known.update(2, moved);
        known.update(3, registered);
        known.update(3, new HostPort("copy", 9093));
        known.updateFrom(ClusterImage.EMPTY.after(List.of(registered(2), registered(3)), 1));
        assertEquals(List.of(moved, registered), known.all());
    }

    private static NodeRegistered registered(int id) {
        var endpoint = new Endpoint(PeerAddresses.LISTENER, "10.0.0." + id, 9093, "PLAINTEXT");
        return new NodeRegistered(new Node(id, Uuid.ONE_UUID, Uuid.ONE_UUID, "", List.of(endpoint), NodeState.ACTIVE));
    }

    @Test
    void aMalformedLineIsReported() throws IOException {
        Files.writeString(dir.resolve("nodes"), "2 10.0.0.2:9093\nthree\n");
        var refused = assertThrows(IOException.class, () -> PeerAddressFile.open(dir.resolve("nodes"), 1));
        assertTrue(String.valueOf(refused.getMessage()).contains("'three'"), refused::toString);
    }
}
