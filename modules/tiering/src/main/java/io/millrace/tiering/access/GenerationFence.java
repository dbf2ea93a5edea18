package io.millrace.tiering.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/// Keeps a quorum that a recovery has replaced away from the store. Its voters may come back and reach the store,
/// but no recovered node; they would delete objects that the new quorum names. Belongs to one event loop.
public final class GenerationFence {

    private static final int MAX_BYTES = 64;

    private final ObjectStore store;
    private final int generation;

    /// @param generation the number of the recovery that has made this node's quorum; 0 for the original quorum
    public GenerationFence(ObjectStore store, int generation) {
        this.store = store;
        this.generation = generation;
    }

    /// Whether the store knows no later generation. Records this generation if it knows only an earlier one.
    public Task<Boolean> isCurrent(String clusterId, Executor loop) {
        var key = ObjectKeys.GENERATIONS + clusterId;
        return store.getAll(key, MAX_BYTES, loop)
                .mapResult(GenerationFence::parse)
                .then(stored -> stored < generation
                        ? store.put(key, ObjectBody.of((generation + "\n").getBytes(UTF_8)), loop)
                        : Task.of(stored == generation));
    }

    /// Only a recovered quorum writes the object. So a damaged object lets none but such a quorum go on.
    private static Result<Integer> parse(Result<ByteBuffer> read) {
        if (read.hasFailed(Failure.Kind.NOT_FOUND)) return Result.of(0);
        return read.map(bytes -> UTF_8.decode(bytes).toString())
                .map(text -> text.matches("[0-9]{1,9}\n") ? Integer.parseInt(text.strip()) : 1);
    }
}
