package io.millrace.request.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.ShardFixture;
import io.millrace.request.WordCountCoordinator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How the decisions of a coordinator are written to its partition.
class CoordinatorShardTest {

    private static final Uuid OFFSETS = new Uuid(8, 8);

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private ShardFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private CoordinatorRuntime<WordCountCoordinator.WordCounter, WordCountCoordinator.AddWords, String, String>
            coordinators;

    @BeforeEach
    void begin() throws IOException {
        fixture = new ShardFixture(dir, 1);
        fixture.create(TopicNameRules.CONSUMER_OFFSETS, OFFSETS, 1);
        coordinators = new CoordinatorRuntime<>(new WordCountCoordinator(), fixture.shardContext, fixture.shards);
        coordinators.onMetadataUpdate(fixture.shard(0));
        fixture.runAll();
    }

    private String addWords(List<String> words) {
        var response = coordinators.submit(
                fixture.shard(0), "any-group", token -> new WordCountCoordinator.AddWords(token, words));
        fixture.runAll();
        return response.value();
    }

    /// The number of records in each batch.
    private List<Integer> batches() throws IOException {
        var partition = Objects.requireNonNull(fixture.shard(0).partitionIfOpen(OFFSETS, 0));
        var read = partition.read(new ReadContext.Local(), 0, 64 << 20, true);
        var slice = Objects.requireNonNull(
                assertInstanceOf(ReadResult.Records.class, read).slice());
        try {
            var bytes = slice.fileSlice().readFully();
            var counts = new ArrayList<Integer>();
            for (int at = 0; at < bytes.limit(); at += new RecordBatch(bytes, at).sizeBytes()) {
                var batch = new RecordBatch(bytes, at);
                counts.add((int) (batch.endOffset() - batch.baseOffset()));
            }
            return counts;
        } finally {
            slice.fileSlice().release();
        }
    }

    /// The next leader may have only the first of two batches.
    @Test
    void noDecisionIsSplitAcrossBatches() throws IOException {
        var word = "x".repeat(100_000);
        var first = coordinators.submit(
                fixture.shard(0),
                "any-group",
                token -> new WordCountCoordinator.AddWords(token, Collections.nCopies(3, word)));
        assertEquals("6", addWords(Collections.nCopies(3, word)));
        assertEquals("3", first.value());
        assertEquals("13", addWords(Collections.nCopies(7, word)));
        assertEquals(List.of(3, 3, 7), batches());
    }

    @Test
    void aCoordinatorIsReloadedAfterADecisionThatCannotBeWritten() {
        assertEquals("1", addWords(List.of("good")));
        assertEquals("NOT_COORDINATOR", addWords(List.of("better", WordCountCoordinator.UNENCODABLE)));
        assertEquals("NOT_COORDINATOR", addWords(List.of("best")));
        fixture.advanceTime(10_000);
        assertEquals("2", addWords(List.of("best")));
    }

    @Test
    void anImageLoadsNoCoordinatorOnANodeThatShutsDown() {
        var shard = fixture.shard(0);
        coordinators.close(shard);
        shard.stop();

        coordinators.onMetadataUpdate(shard);

        assertEquals(0, coordinators.coordinatorsOn(shard).size());
    }

    @Test
    void aPartitionThatClosesDuringAReplayReportsNoStorageError() {
        var partition = Objects.requireNonNull(fixture.shard(0).partitionIfOpen(OFFSETS, 0));
        fixture.shard(0).stop();

        var read = partition.read(new ReadContext.Local(), 0, 1, true);

        assertEquals(
                Errors.NOT_LEADER_OR_FOLLOWER,
                assertInstanceOf(ReadResult.Refused.class, read).code());
    }
}
