package io.millrace.coordinator.sharestate;

import io.millrace.model.statemachine.BackgroundTask;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Finds the end of the coordinator's log, and which of `topics` are deleted. The result is a
/// [ShareCommand.LogInspected].
public record InspectLogTask(Set<Uuid> topics) implements BackgroundTask<ShareCommand> {}
