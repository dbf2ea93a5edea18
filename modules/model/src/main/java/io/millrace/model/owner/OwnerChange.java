package io.millrace.model.owner;

import org.jspecify.annotations.Nullable;

/// Sets the owner of an object, unless a third owner has taken the object meanwhile.
///
/// @param previousOwner the owner that the sender has seen; empty for none
/// @param ownership     null leaves the object without an owner
public record OwnerChange(
        OwnedObject object, String previousOwner, @Nullable Ownership ownership) {

    /// A request with more changes is refused.
    public static final int MAX_PER_REQUEST = 1_000;
}
