package io.millrace.http.schemas;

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
import org.jspecify.annotations.Nullable;

/// Parses and compares schemas for all requests of this node, and remembers the results. A request does its work
/// itself, so that others do not wait for it. Thread-safe.
final class SharedSchemas implements SchemaWork {

    /// Larger schemas are parsed one after the other, because a parsed schema takes many times the memory of its text.
    private static final int MAX_SMALL_CHARACTERS = 100_000;

    /// Comparisons of one schema with others. At the limit they are forgotten.
    private static final int MAX_COMPARISONS = 1_000;

    /// A schema that would take more is not parsed.
    private static final long MAX_SCHEMA_BYTES = Runtime.getRuntime().maxMemory() / 4 * 3;

    /// Guarded by itself.
    private final RecentSchemas recent = new RecentSchemas();

    private final ReentrantLock largeSchema = new ReentrantLock();

    /// The large schemas that are still in the heap, so that requests share a schema that is too large for `recent`.
    /// Guarded by `largeSchema`.
    private final Map<ParsedSchema, Source> largeSchemas = new WeakHashMap<>();

    private record Source(SchemaType type, SchemaSource source) {}

    /// The obstacles by reader and writer, as long as both are in use. Guarded by itself.
    private final Map<ParsedSchema, Map<ParsedSchema, List<String>>> comparisons = new WeakHashMap<>();

    @Override
    public ParseResult parse(SchemaType type, SchemaSource source) {
        var known = find(type, source);
        if (known != null) return new Parsed(known);
        if (source.characters() <= MAX_SMALL_CHARACTERS) return parseNow(type, source);
        long bytes = ParsedSize.of(type, source);
        if (bytes > MAX_SCHEMA_BYTES)
            return new ParseResult.Invalid(
                    "With its references, it needs up to %d MB of memory: give the nodes a larger heap"
                            .formatted(bytes >> 20));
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
