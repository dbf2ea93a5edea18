package io.millrace.model;

/// Why a request to an object store or to another broker has failed. It may have taken effect nevertheless.
///
/// @param message for the operator: what is wrong, and what to do if that is known. It has no capital letter at
///                its start, no full stop at its end, and no secret
public record Failure(Kind kind, String message) {

    /// What a caller can conclude.
    public enum Kind {
        /// The store says that there is no such object. A missing bucket is [#REFUSED].
        NOT_FOUND,
        /// The other side is down, slow or throttling, or the connection broke: try again later.
        UNAVAILABLE,
        /// Credentials, rights, bucket or clock are wrong, and stay so until somebody mends them.
        REFUSED,
        /// The bytes are not as expected: too few, too many, or with a wrong checksum.
        INVALID,
        /// The broker has no version of the API that the request can be sent in.
        UNSUPPORTED
    }

    /// Whether the store works, but the object is missing or corrupt.
    public boolean isOfObject() {
        return kind == Kind.NOT_FOUND || kind == Kind.INVALID;
    }
}
