package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the parts of manifests at which readers are. They are small, so a reader still finds its chunk when the
/// manifests of other partitions have displaced its manifest during the download. Belongs to one event loop.
final class ChunkLocationCache {

    private static final int MAX_CHUNKS = 16;

    /// Of up to 2 KB each. A further excerpt displaces the least recently used excerpt.
    private static final int MAX_EXCERPTS = 4_096;

    private static final long KEEP_NS = TimeUnit.SECONDS.toNanos(20);

    /// An offset in a manifest.
    record Position(ObjectRef manifest, long offset) {}

    /// What a manifest has from an offset on.
    ///
    /// @param chunks the next chunks; empty if the store has no further batch, or lost records come first
    /// @param isLost whether lost records come first
    record Excerpt(List<ChunkLocation> chunks, boolean isLost) {}

    private record Kept(Excerpt excerpt, long usedNs) {}

    private final StoreAccess access;
    private final Manifests manifests;

    /// The least recently used first.
    private final LinkedHashMap<Position, Kept> kept = new LinkedHashMap<>();

    private final TreeSet<Position> positions = new TreeSet<>(Comparator.<Position>comparingLong(
                    position -> position.manifest().id().nonce())
            .thenComparingLong(Position::offset));

    ChunkLocationCache(StoreAccess access, Manifests manifests) {
        this.access = access;
        this.manifests = manifests;
    }

    /// Null if it has to be [loaded][#load].
    @Nullable
    Excerpt find(Position position) {
        var start = positions.floor(position);
        if (start == null || !start.manifest().equals(position.manifest())) return null;
        var excerpt = Objects.requireNonNull(kept.get(start)).excerpt();
        var rest = from(excerpt.chunks(), position.offset());
        if (rest.isEmpty() && !start.equals(position)) return null;
        kept.putLast(start, new Kept(excerpt, access.nowNs()));
        return new Excerpt(rest, excerpt.isLost());
    }

    /// Completes at once if the manifest and its page are in memory.
    Task<?> load(PartitionId partition, Position position) {
        var collection = new ChunkCollection(position.offset());
        return manifests
                .load(partition, position.manifest())
                .then(manifest -> Task.forEach(
                        manifest.pagesFrom(position.offset()),
                        collection::isEmpty,
                        page -> manifests.load(partition, page).map(collection::addPage)))
                .onSuccess(_ -> {
                    kept.putLast(position, new Kept(collection.excerpt(), access.nowNs()));
                    positions.add(position);
                    expire();
                });
    }

    /// Forgets what has not been used for a while.
    void expire() {
        while (!kept.isEmpty()
                && (kept.size() > MAX_EXCERPTS
                        || access.nowNs() - kept.firstEntry().getValue().usedNs() > KEEP_NS))
            positions.remove(kept.pollFirstEntry().getKey());
    }

    private static List<ChunkLocation> from(List<ChunkLocation> chunks, long offset) {
        return chunks.stream()
                .filter(location -> location.chunk().endOffset() > offset)
                .toList();
    }

    /// Collects the chunks from an offset on, up to the next lost records.
    private static final class ChunkCollection {
        private final long offset;
        private final List<ChunkLocation> chunks = new ArrayList<>();
        private boolean isLost;

        ChunkCollection(long offset) {
            this.offset = offset;
        }

        boolean isEmpty() {
            return chunks.isEmpty() && !isLost;
        }

        boolean addPage(List<RemoteObject> objects) {
            for (var object : Manifest.objectsFrom(objects, offset)) {
                isLost = object.isLost() && chunks.isEmpty();
                if (object.isLost() || chunks.size() >= MAX_CHUNKS) break;
                chunks.addAll(from(object.locations(), offset));
            }
            return true;
        }

        Excerpt excerpt() {
            return new Excerpt(chunks.stream().limit(MAX_CHUNKS).toList(), isLost);
        }
    }
}
