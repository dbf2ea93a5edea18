package io.millrace.store;

/// Why a request to an object store has failed.
///
/// @param message for the operator: what is wrong, and what to do if that is known. Contains no secret
public record StoreFailure(Kind kind, String message) {

    /// What a caller can conclude.
    public enum Kind {
        /// The store says that there is no such object. A missing bucket is [#REFUSED].
        NOT_FOUND,
        /// The store is down, slow or throttling, or the connection broke: try again later.
        UNAVAILABLE,
        /// Credentials, rights, bucket or clock are wrong, and stay so until somebody mends them.
        REFUSED,
        /// The bytes are not as expected: too few, too many, or with a wrong checksum.
        INVALID
    }

    /// Whether the store works, but the object is missing or corrupt.
    public boolean isOfObject() {
        return kind == Kind.NOT_FOUND || kind == Kind.INVALID;
    }
}
