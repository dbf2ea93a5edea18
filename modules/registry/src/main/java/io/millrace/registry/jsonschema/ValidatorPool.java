package io.millrace.registry.jsonschema;

import io.millrace.json.JsonValue;
import io.millrace.registry.jsonschema.bundle.SchemaBundle;
import io.millrace.registry.schema.DecodedRecord;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Lends the validators of one schema to threads. There are none until the first record: most schemas are only
/// stored and compared.
final class ValidatorPool {

    /// Further validators are dropped after their record.
    private static final int MAX_IDLE = 16;

    /// The heap of a validator that has used every part of its schema: in itself, and for each word or bracket.
    private static final int VALIDATOR_BYTES = 8_000;

    private static final int TOKEN_BYTES = 400;

    private final SchemaBundle bundle;
    private final long validatorBytes;

    /// Written under the lock, and read by the thread that limits the cache of schemas.
    private volatile long idleBytes;

    /// Shared by all threads that check records; guarded by this pool.
    private final ArrayDeque<RecordValidator> idle = new ArrayDeque<>(0);

    /// @param tokens see `ParsedSize#tokens`
    ValidatorPool(SchemaBundle bundle, long tokens) {
        this.validatorBytes = VALIDATOR_BYTES + TOKEN_BYTES * tokens;
        this.bundle = bundle;
    }

    /// @throws com.networknt.schema.SchemaException if the schema is invalid
    DecodedRecord check(JsonValue value) {
        var validator = poll();
        if (validator == null) validator = RecordValidator.of(bundle);
        try {
            return validator.check(value);
        } finally {
            release(validator);
        }
    }

    private synchronized @Nullable RecordValidator poll() {
        var validator = idle.poll();
        countIdle();
        return validator;
    }

    private synchronized void release(RecordValidator validator) {
        if (idle.size() < MAX_IDLE) idle.push(validator);
        countIdle();
    }

    private void countIdle() {
        long bytes = 0;
        for (var validator : idle) bytes += validatorBytes + validator.patternBytes();
        idleBytes = bytes;
    }

    /// About how much heap the idle validators take.
    long idleBytes() {
        return idleBytes;
    }
}
