package io.millrace.tiering.restore;

import io.millrace.disk.PinnedFile;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.ScratchFiles;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.ObjectBuilder;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.WriteContext;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies one object to another key, through a scratch file, and verifies its chunks on the way. The loop and the file
/// threads use it in turns.
final class ObjectCopy {

    private static final int MAX_DOWNLOADS = 8;

    private final WriteContext context;
    private final PartitionId source;
    private final ScratchFiles.Creation creation;
    private final ObjectBuilder builder;
    private @Nullable PinnedFile file;

    ObjectCopy(WriteContext context, PartitionId source) {
        var access = context.access();
        this.context = context;
        this.source = source;
        this.creation =
                access.scratchFiles().next(access.context().logDirectories().main());
        this.builder = new ObjectBuilder(access.config().sizes());
    }

    /// @param object has chunks
    /// @return false if it is missing or corrupt
    Promise<StoreResult<Boolean>> run(RemoteObject object, String targetKey) {
        var copied = Steps.forEach(object.locations(), location -> Steps.confirm(() -> download(location, 1)))
                .flatMap(result -> switch (result) {
                    case StoreResult.Success<Boolean> _ ->
                        context.writer().write(targetKey, builder.body(Objects.requireNonNull(file), 0), () -> false);
                    case StoreResult.Failed<Boolean>(var failure) ->
                        Promise.completed(failure.isOfObject() ? StoreResult.of(false) : result);
                });
        copied.thenAccept(_ -> {
            if (file != null) file.unpin();
        });
        return copied;
    }

    private Promise<StoreResult<Boolean>> download(ChunkLocation location, int attempt) {
        var access = context.access();
        return context.downloads()
                .download(source, location, this::add)
                .flatMap(result -> result instanceof StoreResult.Failed<Boolean>(var failure)
                                && failure.kind() == StoreFailure.Kind.UNAVAILABLE
                                && attempt < MAX_DOWNLOADS
                        ? access.after(access.backoffNs(attempt)).flatMap(_ -> download(location, attempt + 1))
                        : Promise.completed(result));
    }

    private boolean add(ChunkContent content) throws IOException {
        if (file == null) file = new PinnedFile(creation.create());
        ScratchFiles.write(file.file(), content.records(), builder.recordBytes());
        content.batches().forEach(builder::add);
        builder.endChunk(content.aborted());
        return true;
    }
}
