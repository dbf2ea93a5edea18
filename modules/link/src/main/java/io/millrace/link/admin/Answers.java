package io.millrace.link.admin;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.LinkAnswer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Turns the outcomes of requests into answers for operators.
final class Answers {

    private Answers() {}

    static Promise<LinkAnswer> failed(Errors code, String message) {
        return Promise.completed(new LinkAnswer.Failed(code, message));
    }

    static Promise<LinkAnswer> invalid(String message) {
        return failed(Errors.INVALID_REQUEST, message);
    }

    /// Goes on with `next` unless the controller refuses.
    static Promise<LinkAnswer> after(Promise<ControllerResponse> response, Supplier<Promise<LinkAnswer>> next) {
        return response.flatMap(outcome -> outcome instanceof ControllerResponse.Refused(var code, var message)
                ? failed(code, message)
                : next.get());
    }

    /// The same for several commands, one after the other.
    static Promise<LinkAnswer> afterAll(
            LocalCluster cluster, List<LinkCommand> commands, Supplier<Promise<LinkAnswer>> next) {
        return commands.isEmpty()
                ? next.get()
                : after(
                        cluster.submit(commands.getFirst()),
                        () -> afterAll(cluster, commands.subList(1, commands.size()), next));
    }

    /// Asks a source, closes it, and goes on with what it has said.
    static <T> Promise<LinkAnswer> fromSource(
            Result<SourceCluster> opened,
            Function<SourceCluster, Task<T>> question,
            Function<T, Promise<LinkAnswer>> next) {
        if (opened instanceof Result.Failed<?> failure) return invalid(failure.problem());
        return Sources.use(opened, question)
                .result()
                .flatMap(reply -> reply instanceof Result.Success<T>(var answer)
                        ? next.apply(answer)
                        : failed(Errors.BROKER_NOT_AVAILABLE, reply.problem()));
    }
}
