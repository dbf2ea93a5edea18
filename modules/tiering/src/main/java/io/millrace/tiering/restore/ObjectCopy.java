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
        var downloaded = Task.forEach(object.locations(), location -> ConfirmedRead.run(() -> download(location, 1)));
        var copied = downloaded.handle(result -> {
            if (result instanceof Result.Failed<?>(var failure))
                return failure.isOfObject() ? Task.of(false) : downloaded;
            var body = builder.body(Objects.requireNonNull(file), 0);
            return context.writer().write(targetKey, body, () -> false).map(_ -> true);
        });
        return copied.andFinally(() -> {
            if (file != null) file.unpin();
        });
    }

    private Task<Boolean> download(ChunkLocation location, int attempt) {
        var access = context.access();
        return context.downloads()
                .download(source, location, this::add)
                .handle(result -> result.hasFailed(Failure.Kind.UNAVAILABLE) && attempt < MAX_DOWNLOADS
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
