package io.millrace.http.schemas;

import io.millrace.client.read.WorkMemory;
import io.millrace.client.read.WorkMemory.Result;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ParsedSize;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import io.millrace.registry.state.RecentSchemas;
import io.millrace.registry.state.SchemaWork;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses and compares schemas for all requests of this node, and remembers the results. A request does its work
/// itself, so that others do not wait for it. Thread-safe.
final class SharedSchemas implements SchemaWork {

    /// Larger schemas are parsed one after the other, because a parsed schema takes many times the memory of its text.
    private static final int MAX_SMALL_CHARACTERS = 100_000;

    /// Smaller schemas need no reservation, since few threads parse schemas.
    private static final int MAX_UNRESERVED_BYTES = 16 << 10;

    /// Comparisons of one schema with others. At the limit they are forgotten.
    private static final int MAX_COMPARISONS = 1_000;

    /// Ends a computation that cannot parse a schema now. The rules of the registry have no outcome for that.
    static final class BusyException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BusyException() {
            super("other requests take the memory of this node", null, false, false);
        }
    }

    /// The memory of one computation. It has at most two schemas at a time that are not remembered: a reader and a
    /// writer.
    private static final class Computation {
        private final MemoryAccount account;
        private final WorkMemory memory;
        private long lastBytes;

        Computation(MemoryAccount account) {
            this.account = account;
            this.memory = new WorkMemory(account);
        }

        /// False if the heap is too small for the schema. A schema of usual size only has to wait.
        boolean reserve(long bytes) {
            var result = memory.reserve(lastBytes + bytes);
            if (result == Result.TOO_LARGE && lastBytes + bytes > account.heapBytes() / 4) return false;
            if (result != Result.RESERVED) throw new BusyException();
            lastBytes = bytes;
            return true;
        }
    }

    private static final ScopedValue<Computation> COMPUTATION = ScopedValue.newInstance();

    /// Written under the lock of `recent`, and read by every thread that admits state.
    private volatile long recentBytes;

    /// Guarded by itself.
    private final RecentSchemas recent = new RecentSchemas();

    private final ReentrantLock largeSchema = new ReentrantLock();

    /// The large schemas that are still in the heap, so that requests share a schema that is too large for `recent`.
    /// Guarded by `largeSchema`.
    private final Map<ParsedSchema, Source> largeSchemas = new WeakHashMap<>();

    private record Source(SchemaType type, SchemaSource source) {}

    /// The obstacles by reader and writer, as long as both are in use. Guarded by itself.
    private final Map<ParsedSchema, Map<ParsedSchema, List<String>>> comparisons = new WeakHashMap<>();

    /// Runs work on this thread, and charges the schemas that it parses until it ends.
    ///
    /// @throws BusyException if other requests have that memory
    static <T> T within(MemoryAccount account, Supplier<T> work) {
        var computation = new Computation(account);
        try {
            return ScopedValue.where(COMPUTATION, computation).call(work::get);
        } finally {
            computation.memory.close();
        }
    }

    /// About how much heap the remembered schemas take.
    long usedBytes() {
        return recentBytes;
    }

    @Override
    public ParseResult parse(SchemaType type, SchemaSource source) {
        var known = find(type, source);
        if (known != null) return new Parsed(known);
        long bytes = ParsedSize.of(type, source);
        if (bytes > MAX_UNRESERVED_BYTES
                && COMPUTATION.isBound()
                && !COMPUTATION.get().reserve(bytes))
            return new ParseResult.Invalid(
                    "With its references, it needs up to %d MB of memory: give the nodes a larger heap"
                            .formatted(bytes >> 20));
        if (source.characters() <= MAX_SMALL_CHARACTERS) return parseNow(type, source);
        largeSchema.lock();
        try {
            var wanted = new Source(type, source);
            for (var large : largeSchemas.entrySet())
                if (large.getValue().equals(wanted)) return new Parsed(large.getKey());
            var result = parseNow(type, source);
            if (result instanceof Parsed(var schema)) largeSchemas.put(schema, wanted);
            return result;
        } finally {
            largeSchema.unlock();
        }
    }

    /// Gives the parsed schemas what the stored schemas leave of their share of the heap: at most half of the share,
    /// and at least an eighth.
    void fitBeside(long storedBytes, long shareBytes) {
        synchronized (recent) {
            recent.setMaxBytes(Math.clamp(shareBytes - storedBytes, shareBytes / 8, shareBytes / 2));
            recentBytes = recent.sizeBytes();
        }
    }

    private @Nullable ParsedSchema find(SchemaType type, SchemaSource source) {
        synchronized (recent) {
            return recent.find(type, source);
        }
    }

    private ParseResult parseNow(SchemaType type, SchemaSource source) {
        var result = RecentSchemas.parseNow(type, source);
        if (result instanceof Parsed(var schema)) {
            synchronized (recent) {
                recent.add(type, source, schema);
                recentBytes = recent.sizeBytes();
            }
        }
        return result;
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema reader, ParsedSchema writer) {
        synchronized (comparisons) {
            var known = comparisons.getOrDefault(reader, Map.of()).get(writer);
            if (known != null) return known;
        }
        var obstacles = reader.obstaclesToRead(writer);
        synchronized (comparisons) {
            var ofReader = comparisons.computeIfAbsent(reader, _ -> new WeakHashMap<>());
            if (ofReader.size() >= MAX_COMPARISONS) ofReader.clear();
            ofReader.put(writer, obstacles);
        }
        return obstacles;
    }
}
