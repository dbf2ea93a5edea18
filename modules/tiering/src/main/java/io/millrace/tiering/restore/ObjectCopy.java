package io.millrace.tiering.restore;

import io.millrace.disk.PinnedFile;
import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ScratchFiles;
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
    Task<Boolean> run(RemoteObject object, String targetKey) {
        var copied = Task.forEach(object.locations(), location -> ConfirmedRead.run(() -> download(location, 1)))
                .handle(result -> switch (result) {
                    case Result.Success<Boolean> _ ->
                        context.writer().write(targetKey, builder.body(Objects.requireNonNull(file), 0), () -> false);
                    case Result.Failed<Boolean>(var failure) ->
                        Task.completed(failure.isOfObject() ? Result.of(false) : result);
                });
        copied.thenAccept(_ -> {
            if (file != null) file.unpin();
        });
        return copied;
    }

    private Task<Boolean> download(ChunkLocation location, int attempt) {
        var access = context.access();
        return context.downloads()
                .download(source, location, this::add)
                .handle(result -> result instanceof Result.Failed<Boolean>(var failure)
                                && failure.kind() == Failure.Kind.UNAVAILABLE
                                && attempt < MAX_DOWNLOADS
                        ? access.after(access.backoffNs(attempt)).then(_ -> download(location, attempt + 1))
                        : Task.completed(result));
    }

    private boolean add(ChunkContent content) throws IOException {
        if (file == null) file = new PinnedFile(creation.create());
        ScratchFiles.write(file.file(), content.records(), builder.recordBytes());
        content.batches().forEach(builder::add);
        builder.endChunk(content.aborted());
        return true;
    }
}
