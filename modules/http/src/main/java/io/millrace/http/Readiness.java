package io.millrace.http;

import io.millrace.json.JsonText;
import io.millrace.model.LogDirStatus;
import java.util.List;
import java.util.stream.Collectors;

/// Whether a node can serve clients, and if not, why: it waits for startup stages, or its disk has failed or does
/// not respond. On a full disk it still serves readers, so it is ready.
///
/// @param waiting the stages that are not complete, in their order; empty if the node has started
/// @param logDir  whether the node can write to its disk
public record Readiness(List<String> waiting, LogDirStatus logDir) {

    public static final Readiness READY = new Readiness(List.of(), LogDirStatus.WRITABLE);

    public Readiness {
        waiting = List.copyOf(waiting);
    }

    public boolean isReady() {
        return waiting.isEmpty() && (logDir.isWritable() || logDir.state() == LogDirStatus.State.FULL);
    }

    /// As JSON: `{"ready":false,"waiting":["metadata"]}`, with the field `disk` if there is a problem with it.
    String json() {
        var steps = waiting.stream().map(JsonText::quoteWithCodes).collect(Collectors.joining(",", "[", "]"));
        var disk = logDir.isWritable() ? "" : ",\"disk\":" + JsonText.quoteWithCodes(logDir.reason());
        return "{\"ready\":%b,\"waiting\":%s%s}".formatted(isReady(), steps, disk);
    }
}
