package io.millrace.node.restore;

/// The options `--restore-from` and `--take-over`.
///
/// @param isRequested whether a node without data begins with the newest backup in its object store
/// @param takeOver    the id of a cluster that loses the store even if it still runs; empty for none
public record RestoreOptions(boolean isRequested, String takeOver) {

    public static final RestoreOptions NONE = new RestoreOptions(false, "");
}
