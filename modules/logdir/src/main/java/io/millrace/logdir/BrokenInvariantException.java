package io.millrace.logdir;

import java.io.IOException;

/// An invariant of a replica does not hold, so its state in memory cannot be trusted. That is a defect of this
/// program, and not of the disk.
///
/// It is an `IOException` because it takes the way of a failed write: the replica goes offline before clients or
/// other replicas get anything wrong from it.
public final class BrokenInvariantException extends IOException {

    private static final long serialVersionUID = 1;

    /// @param violation what was found, with the values
    public BrokenInvariantException(String violation) {
        super("broken invariant, please report it: " + violation);
    }
}
