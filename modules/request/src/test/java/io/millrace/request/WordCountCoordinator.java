package io.millrace.request;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.StateMachine;
import io.millrace.replica.Shard;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.coordinator.CoordinatorKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A minimal kind of coordinator that counts words, to test what all kinds have in common.
public record WordCountCoordinator()
        implements CoordinatorKind<WordCountCoordinator.WordCounter, WordCountCoordinator.AddWords, String, String> {

    /// A word that is applied by the state machine but cannot be encoded.
    public static final String UNENCODABLE = "unspeakable";

    private static final long NO_TOKEN = -1;

    /// A command whose words are the records of one decision. The response is the number of words so far.
    public record AddWords(long token, List<String> words) {}

    public static final class WordCounter implements StateMachine<AddWords, String, String> {

        private int wordCount;

        @Override
        public Decision<AddWords, String, String> decide(AddWords say, long nowMs) {
            if (say.token() == NO_TOKEN) return Decision.empty();
            var count = String.valueOf(wordCount + say.words().size());
            return new Decision<>(say.words(), List.of(new Effect.Reply<>(say.token(), count)));
        }

        @Override
        public void apply(String word) {
            wordCount++;
        }
    }

    @Override
    public String topic() {
        return TopicNameRules.CONSUMER_OFFSETS;
    }

    @Override
    public WordCounter newStateMachine(long heapBytes, MemoryAccount shared) {
        return new WordCounter();
    }

    @Override
    public LogRecord encode(String word, long timestampMs) {
        if (word.equals(UNENCODABLE)) throw new IllegalArgumentException(word);
        var bytes = ByteBuffer.wrap(word.getBytes(StandardCharsets.UTF_8));
        return LogRecord.of(timestampMs, bytes, bytes.duplicate());
    }

    @Override
    public Optional<String> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return Optional.of("replayed");
    }

    /// A word that begins with a hyphen belongs to the word before it.
    @Override
    public boolean areIndependent(String first, String second) {
        return !second.startsWith("-");
    }

    @Override
    public AddWords loadedCommand(Shard shard) {
        return new AddWords(NO_TOKEN, List.of());
    }

    @Override
    public String errorResponse(Errors code) {
        return code.name();
    }

    @Override
    public void onApplied(String word) {}

    @Override
    public TaskExecutor<AddWords> taskExecutor(
            Shard shard, PartitionId partition, int epoch, BooleanSupplier isClosed) {
        return _ -> new Promise<>();
    }
}
