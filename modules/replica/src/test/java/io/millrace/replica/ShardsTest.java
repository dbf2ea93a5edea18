package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.wire.record.KafkaBatchDecompressor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardsTest {

    @TempDir
    Path dir;

    private final List<ManualLoop> loops =
            IntStream.range(0, 3).mapToObj(ManualLoop::new).toList();

    private Shards shards(LogDirectory directory) {
        return shards(directory, Peers.none());
    }

    private Shards shards(LogDirectory directory, Peers peers) {
        var codecs = new BatchCodecs(
                (batch, visitor) -> {},
                (batch, codec, level, _) -> Optional.of(batch.bytes()),
                (batch, kept, horizon) -> batch.bytes(),
                new RecordScannerPool(KafkaBatchDecompressor::new));
        var context = new ShardContext(
                1,
                Uuid.ZERO_UUID,
                LogDirectories.of(directory),
                codecs,
                loops.getFirst(),
                Metrics.NONE,
                (_, _) -> ConfigValues.EMPTY,
                _ -> ConfigValues.EMPTY,
                peers);
        return new Shards(loops.stream().map(loop -> new Shard(loop, context)).toList());
    }

    private LogDirectory openDirectory() throws IOException {
        var tools = new LogDirDependencies(
                new FaultyDisk(),
                loops.getFirst(),
                Metrics.NONE,
                new ManualFileIoExecutor(),
                Uuid::randomUuid,
                LogDirLimits.DEFAULT);
        return LogDirectory.open(dir, new NodeIdentity("cluster", 1), tools);
    }

    @Test
    void aTaskCrossesThreadsOnceThereAndOnceBack() throws IOException {
        try (var directory = openDirectory()) {
            var shards = shards(directory);
            var caller = shards.all().get(0);
            var target = shards.all().get(1);
            var slow = new Promise<String>();
            var worked = new ArrayList<Shard>();
            var result = shards.call(
                    target,
                    caller,
                    shard -> {
                        worked.add(shard);
                        return slow;
                    },
                    () -> "the loop has ended");

            assertEquals(List.of(), worked, "not on this loop");
            loops.get(1).endIteration();
            assertEquals(List.of(target), worked);
            slow.complete("done");
            assertFalse(result.isDone(), "a promise completes on the caller's loop");
            loops.get(0).endIteration();
            assertEquals("done", result.value());
            assertSame(target, shards.ofLoop(loops.get(1)));
        }
    }

    @Test
    void theCallerGetsADefaultWhenTheTargetLoopHasEnded() throws IOException {
        try (var directory = openDirectory()) {
            var shards = shards(directory);
            var caller = shards.all().get(0);
            var target = shards.all().get(1);
            var slow = new Promise<String>();
            var abandoned = shards.call(target, caller, _ -> slow, () -> "the loop has ended");
            loops.get(1).endIteration();
            loops.get(1).hasEnded = true;
            var result = shards.call(target, caller, _ -> Promise.completed("impossible"), () -> "the loop has ended");
            assertEquals("the loop has ended", result.value());
            assertFalse(Shards.execute(target, () -> {}));

            loops.get(0).hasEnded = true;
            slow.complete("done");
            assertFalse(abandoned.isDone(), "the caller's loop has ended; no exception reaches the target loop");
        }
    }

    @Test
    void aTaskForTheCallersOwnLoopRunsAtOnce() throws IOException {
        try (var directory = openDirectory()) {
            var caller = shards(directory).all().getFirst();
            assertEquals(
                    "now",
                    shards(directory)
                            .call(caller, caller, _ -> Promise.completed("now"), () -> "the loop has ended")
                            .value());
        }
    }

    /// Each request makes the controller write.
    @Test
    void allShardsTogetherAskTheControllerWhetherTheyStillLead() throws IOException {
        try (var directory = openDirectory()) {
            var peers = new ManualPeers();
            var shards = shards(directory, peers);
            var nodes = IntStream.of(1, 2)
                    .<MetadataRecord>mapToObj(id -> new NodeRegistered(
                            new Node(id, new Uuid(id, id), Uuid.ONE_UUID, "", List.of(), NodeState.ACTIVE)))
                    .toList();
            var image = ClusterImage.EMPTY.after(nodes, 1);
            shards.all().forEach(shard -> shard.applyImage(image));
            var answers = new ArrayList<Promise<Boolean>>();
            for (var shard : shards.all())
                answers.add(shards.isStillLeader(shard, new PartitionId(new Uuid(3, 4), 0), 1));
            loops.forEach(ManualLoop::endIteration);
            assertEquals(1, peers.pendingCommands());
            peers.respond(new ControllerResponse.IsrAltered(List.of()));
            loops.forEach(ManualLoop::endIteration);
            assertEquals(0, peers.pendingCommands(), "the next request is sent later");

            loops.getFirst().advanceTime(100);
            loops.forEach(ManualLoop::endIteration);
            assertEquals(1, peers.pendingCommands());
            peers.respond(new ControllerResponse.IsrAltered(List.of()));
            loops.forEach(ManualLoop::endIteration);
            for (var answer : answers) assertFalse(answer.value());
        }
    }

    @Test
    void thePartitionsOfATopicAreSpreadEvenly() throws IOException {
        try (var directory = openDirectory()) {
            var shards = shards(directory);
            for (var topic : List.of(new Uuid(3, 4), new Uuid(-77, 12), new Uuid(Long.MIN_VALUE, 0))) {
                var owned = new int[3];
                for (int index = 0; index < 12; index++) {
                    owned[shards.owner(topic, index).loop().index()]++;
                    assertSame(shards.owner(topic, index), shards.owner(topic, index));
                }
                for (int count : owned) assertEquals(4, count);
            }
        }
    }
}
