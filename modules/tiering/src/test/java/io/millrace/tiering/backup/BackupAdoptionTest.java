package io.millrace.tiering.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.controller.AdoptedTopics;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Promise;
import io.millrace.tiering.access.ObjectKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BackupAdoptionTest {

    private final MemoryStore store = new MemoryStore();
    private final BackedUpCluster lost = new BackedUpCluster("ours");
    private final BackedUpCluster cluster = new BackedUpCluster("ours");
    private final List<ControllerCommand> sent = new ArrayList<>();
    private final List<Promise<Boolean>> retries = new ArrayList<>();
    private final BackupAdoption adoption =
            new BackupAdoption(store.backups(), cluster, this::send, _ -> backoff(), 1, false);

    BackupAdoptionTest() {
        setOwner("ours");
        lost.setClock(100);
        cluster.setClock(100);
        cluster.apply(
                new MetadataRecord.RecoveryIndexSet(lost.image().index()),
                new MetadataRecord.NodeRegistered(
                        new Node(1, Uuid.ONE_UUID, Uuid.ONE_UUID, "", List.of(), NodeState.ACTIVE)));
    }

    private Promise<ControllerResponse> send(ControllerCommand command) {
        sent.add(command);
        return Promise.completed(new ControllerResponse.Done());
    }

    private Promise<Boolean> backoff() {
        retries.add(new Promise<>());
        return retries.getLast();
    }

    private void setOwner(String clusterId) {
        store.objects.put(ObjectKeys.OWNER, (clusterId + "\n").getBytes(UTF_8));
    }

    private byte[] backUp(ClusterImage image) throws IOException {
        var bytes = BackupCodec.encode(new Backup(image, 1, 1, List.of(), SchemaRecords.NONE, Map.of()));
        store.objects.put(BackupKey.of(image, 1, 2).toString(), bytes);
        return bytes;
    }

    @Test
    void theRecoveryEndsOnlyWhenTheNewerBackupWasRead() throws IOException {
        backUp(lost.image());
        lost.apply(new MetadataRecord.RemoteLogSet(BackedUpCluster.ORDERS, new RemoteLog(2, 10, null)));
        var newer = backUp(lost.image());

        store.failsReads = true;
        adoption.poll();
        store.failsReads = false;
        setOwner("other");
        retries.removeFirst().complete(true);
        setOwner("ours");
        newer[20] ^= 1;
        retries.removeFirst().complete(true);
        assertEquals(List.of(), sent);

        newer[20] ^= 1;
        retries.removeFirst().complete(true);
        assertEquals(
                List.of(
                        AdoptedTopics.commands(cluster.image(), lost.image()).getFirst(),
                        new StoreCommand.CompleteRecovery(100)),
                sent);
    }

    @Test
    void nothingIsTakenFromABackupThatIsNoNewerThanTheMetadata() throws IOException {
        backUp(lost.image());

        adoption.poll();

        assertEquals(List.of(new StoreCommand.CompleteRecovery(0)), sent);
    }
}
