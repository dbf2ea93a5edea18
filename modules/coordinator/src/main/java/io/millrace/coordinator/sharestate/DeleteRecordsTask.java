package io.millrace.coordinator.sharestate;

import io.millrace.model.statemachine.BackgroundTask;

/// Deletes the records of the coordinator's log before [ShareCommand.Pruning#endOffset]. The result is a
/// [ShareCommand.LogPruned].
public record DeleteRecordsTask(ShareCommand.Pruning pruning) implements BackgroundTask<ShareCommand> {}
