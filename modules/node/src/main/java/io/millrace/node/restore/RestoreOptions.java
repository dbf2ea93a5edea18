package io.millrace.node.restore;

import org.jspecify.annotations.Nullable;

/// The options `--restore-from`, `--take-over` and `--at`.
///
/// @param isRequested whether a node without data begins with a backup in its object store
/// @param takeOver    the id of a cluster that loses the store even if it still runs; empty for none
/// @param atMs        later backups are passed over; null for the newest backup of the store's owner
public record RestoreOptions(
        boolean isRequested, String takeOver, @Nullable Long atMs) {

    public static final RestoreOptions NONE = new RestoreOptions(false, "");

    /// For the newest backup.
    public RestoreOptions(boolean isRequested, String takeOver) {
        this(isRequested, takeOver, null);
    }
}
