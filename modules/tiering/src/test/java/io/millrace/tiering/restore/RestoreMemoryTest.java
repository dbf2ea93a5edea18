package io.millrace.tiering.restore;

import static io.millrace.tiering.read.StoredPartition.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.HeapSize;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreMemoryTest {

    private static RemoteLog remote(StoredPartition partition) {
        var manifest = value(partition.stored().manifest(partition.manifest()));
        var uncompacted = new ManifestSummary.Compaction(0, 0, 0, ManifestSummary.NEVER);
        return new RemoteLog(1, 0, manifest.summary(partition.manifest(), 0, uncompacted));
    }

    /// The plans of all partitions are in memory at once.
    @Test
    void aLogWithANewEndDoesNotKeepItsEarlierObjects() {
        var partition = new StoredPartition(100, 1);
        var log = new RestoredLog(partition.stored(), remote(partition), 2);
        long before = HeapSize.of(log);
        var contents = value(log.contents()).orElseThrow();
        var kept = contents.objects().subList(100, 25_500);
        log.replace(kept, List.of(), contents);
        HeapSize.assertAtMost(kept.size() * 5L, HeapSize.of(log) - before, log);

        assertEquals(kept, value(log.objects()));
        value(log.write("cluster", true));
        assertEquals(kept, value(new RestoredLog(partition.stored(), log.remote(), 2).objects()));
    }

    @Test
    void aChangeInAStoredPageIsKept() {
        var partition = new StoredPartition(5, 1);
        var log = new RestoredLog(partition.stored(), remote(partition), 2);
        var contents = value(log.contents()).orElseThrow();
        var objects = new ArrayList<>(contents.objects());
        var changed = objects.get(600);
        objects.set(600, RemoteObject.gap(changed.id(), changed.offsets()));
        log.replace(objects, List.of(), contents);
        assertEquals(objects, value(log.objects()));

        // the pages of the first replacement are not in the store
        log.replace(objects.subList(1, 1_200), List.of(), value(log.contents()).orElseThrow());
        assertEquals(objects.subList(1, 1_200), value(log.objects()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void theListsOfALogTakeNoMoreThanItsTurnAssumes(int chunksPerObject) {
        var partition = new StoredPartition(4, chunksPerObject);
        var contents = value(partition.stored().contents(partition.manifest())).orElseThrow();
        var listed = new TreeMap<String, Long>();
        partition.sizes().values().forEach(entry -> listed.put(entry.key(), entry.sizeBytes()));
        HeapSize.assertAtMost(LogTurns.heapBytes(remote(partition)), HeapSize.of(contents, listed), contents);
    }

    @Test
    void largeLogsTakeTurns() {
        var log = remote(new StoredPartition(10, 32));
        var running = new ArrayList<Task<Boolean>>();
        var all = LogTurns.forEach(Collections.nCopies(16, log), 16, item -> item, _ -> {
            running.add(new Task<>());
            return running.getLast();
        });
        assertEquals(LogTurns.MAX_BYTES / LogTurns.heapBytes(log), running.size());
        for (int i = 0; i < 16; i++) running.get(i).complete(Result.of(true));
        assertEquals(true, value(all));
    }
}
