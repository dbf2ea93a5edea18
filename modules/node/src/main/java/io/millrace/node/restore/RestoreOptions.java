package io.millrace.node.restore;

import io.millrace.rpc.ClusterKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The options `--restore-from`, `--take-over` and `--at`.
///
/// @param isRequested whether a node without data begins with a backup in its object store
/// @param takeOver    the id of a cluster that loses the store even if it still runs; empty for none
/// @param atMs        later backups are passed over; null for the newest backup of the store's owner
/// @param key         decrypts the secrets in the backup; empty if the node was started without a token
public record RestoreOptions(
        boolean isRequested, String takeOver, @Nullable Long atMs, Optional<ClusterKey> key) {

    public static final RestoreOptions NONE = new RestoreOptions(false, "");

    /// For the newest backup.
    public RestoreOptions(boolean isRequested, String takeOver) {
        this(isRequested, takeOver, null);
    }

    /// Without a token.
    public RestoreOptions(boolean isRequested, String takeOver, @Nullable Long atMs) {
        this(isRequested, takeOver, atMs, Optional.empty());
    }

    /// A copy with the token that the node was started with.
    public RestoreOptions withKey(Optional<ClusterKey> given) {
        return new RestoreOptions(isRequested, takeOver, atMs, given);
    }
}
