package io.millrace.registry.schema;

/// Ends the decoding or encoding of a record that does not match its schema. [PayloadReader#decode] and
/// [EncodedRecord#of] catch it; it never leaves a [ParsedSchema]. It has no stack trace, because producers can cause it
/// at any rate.
final class MalformedRecordException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String field;
    private final String reason;

    MalformedRecordException(String field, String reason) {
        super(reason, null, false, false);
        this.field = field;
        this.reason = reason;
    }

    DecodedRecord.Mismatch toMismatch() {
        return new DecodedRecord.Mismatch(field, reason);
    }
}
