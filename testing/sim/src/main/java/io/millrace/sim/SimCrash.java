package io.millrace.sim;

/// Thrown in the middle of a disk operation to simulate that the process or machine crashes there.
///
/// It is an `Error`, so that the product does not handle it like a failing disk. It has no stack trace, because
/// runs throw it very often.
public final class SimCrash extends Error {

    private static final long serialVersionUID = 1;

    /// @param operation the disk operation that was interrupted
    SimCrash(String operation) {
        super(operation, null, false, false);
    }
}
