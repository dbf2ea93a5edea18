package io.millrace.sim;

/// Thrown when a simulation finds a violated invariant, that is, a bug in the product.
public final class InvariantViolation extends AssertionError {

    private static final long serialVersionUID = 1;

    /// @param invariant   its id in the list of invariants, such as `R2`
    /// @param description the violation, with the values
    public InvariantViolation(String invariant, String description) {
        super(invariant + ": " + description);
    }

    /// The same, caused by an unexpected exception.
    public InvariantViolation(String invariant, String description, Throwable cause) {
        super(invariant + ": " + description, cause);
    }
}
