package io.millrace.cli.status;

import io.millrace.cli.cluster.ToleranceOutput;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.operation.MemoryOperation;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.status.ClusterStatus;
import io.millrace.client.status.GroupBacklog;
import io.millrace.client.status.NextStep;
import io.millrace.client.status.StatusSurvey;
import io.millrace.client.status.Traffic;
import io.millrace.client.storage.StorageStatus;
import io.millrace.json.Json;
import picocli.CommandLine.Command;

/// `millrace status`: shows on one screen how the cluster is, and what to do next.
@Command(
        name = "status",
        description = "Show health, traffic, memory, the largest backlogs, the age of the backup, and what to do next.",
        footer = {
            "",
            "Health is healthy, degraded, unavailable or unknown. Exits with 1 if it is degraded or unavailable.",
            "Traffic is that of the last 10 to 20 seconds. A question mark stands for a figure that is unknown.",
            "Memory is that of the fullest node.",
            "The text is cut to one screen; the JSON has all groups, queues and steps.",
            "JSON: {\"health\",\"nodes\",\"runningNodes\",\"topics\",\"partitions\",\"faultTolerance\",",
            "  \"traffic\":{\"inBytesPerSecond\",\"producers\",\"outBytesPerSecond\",\"consumers\",\"complete\"},",
            "  \"memory\":[{\"node\",\"stateBytes\",\"requestBytes\",\"availableBytes\",\"hasWaitingRequests\"}],",
            "  \"backup\":{\"location\",\"ageMs\"},\"groups\":[{\"group\",\"lag\",\"members\"}],",
            "  \"queues\":[{\"name\",\"ready\",\"inFlight\",\"retrying\",\"dead\",\"oldestAgeMs\",\"paused\",\"workerCount\"}],",
            "  \"next\":[{\"finding\",\"action\"}],\"gaps\"}"
        })
public final class Status extends AdminCommand {

    @Override
    public int execute() throws Exception {
        var status = StatusSurvey.run(kafka());
        long nowMs = System.currentTimeMillis();
        if (json) print(toJson(status, nowMs));
        else new StatusScreen(context(), status, nowMs).print();
        status.gaps().forEach(this::note);
        return switch (status.health()) {
            case HEALTHY, UNKNOWN -> ExitCode.OK;
            case DEGRADED, UNAVAILABLE -> ExitCode.FAILED;
        };
    }

    private static Object toJson(ClusterStatus status, long nowMs) {
        var state = status.state();
        return Json.object(
                "health", status.health().format(),
                "nodes", state.nodes().size(),
                "runningNodes", state.countRunningNodes(),
                "topics", state.topics().size(),
                "partitions", ClusterState.countPartitions(state.topics()),
                "faultTolerance", new ToleranceOutput(status.tolerance()).toJson(),
                "traffic", status.traffic() == null ? null : toJson(status.traffic()),
                "memory", status.memory() == null ? null : Json.array(status.memory(), Status::toJson),
                "backup", status.storage() == null ? null : toJson(status.storage(), nowMs),
                "groups", status.groups() == null ? null : Json.array(status.groups(), Status::toJson),
                "queues", status.queues() == null ? null : Json.array(status.queues(), queue -> toJson(queue, nowMs)),
                "next", Json.array(NextStep.of(status), Status::toJson),
                "gaps", status.gaps());
    }

    private static Object toJson(Traffic traffic) {
        return Json.object(
                "inBytesPerSecond", traffic.in().bytesPerSecond(),
                "producers", traffic.in().clients(),
                "outBytesPerSecond", traffic.out().bytesPerSecond(),
                "consumers", traffic.out().clients(),
                "complete", traffic.isComplete());
    }

    private static Object toJson(MemoryOperation.Usage usage) {
        return Json.object(
                "node", usage.node(),
                "stateBytes", usage.stateBytes(),
                "requestBytes", usage.requestBytes(),
                "availableBytes", usage.availableBytes(),
                "hasWaitingRequests", usage.hasWaiters());
    }

    private static Object toJson(StorageStatus storage, long nowMs) {
        return Json.object(
                "location", storage.location().orElse(null),
                "ageMs",
                        storage.backupMs()
                                .map(timeMs -> Math.max(0, nowMs - timeMs))
                                .orElse(null));
    }

    private static Object toJson(GroupBacklog group) {
        return Json.object("group", group.group(), "lag", group.lag(), "members", group.members());
    }

    private static Object toJson(QueueDescription queue, long nowMs) {
        var counts = queue.counts();
        return Json.object(
                "name", queue.name(),
                "ready", counts.ready(),
                "inFlight", counts.inFlight(),
                "retrying", counts.retrying(),
                "dead", counts.dead(),
                "oldestAgeMs", counts.oldestAgeMs(nowMs),
                "paused", queue.isPaused(),
                "workerCount", queue.workers() == null ? null : queue.workers().size());
    }

    private static Object toJson(NextStep step) {
        return Json.object("finding", step.finding(), "action", step.action());
    }
}
