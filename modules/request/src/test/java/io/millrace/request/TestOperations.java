package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.operation.PrivateOperation;
import io.millrace.wire.operation.Reply;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiMessage;

/// Answers private operations in tests of modules that have no `OperationTable`. It checks no permission.
public final class TestOperations {

    private TestOperations() {}

    /// The response of `handler` to a well-formed request.
    public static <Q, A, M extends ApiMessage, R extends ApiMessage> Promise<R> respond(
            PrivateOperation<Q, A, M, R> operation,
            BiFunction<RequestContext, Q, Promise<Reply<A>>> handler,
            RequestContext context,
            M request) {
        return handler.apply(context, operation.readRequest(request, DecodedSize.UNLIMITED))
                .map(reply -> switch (reply) {
                    case Reply.Answered<A>(var answer) -> operation.response(request, answer);
                    case Reply.Refused<A>(var code, var reason) -> operation.refusal(request, code, reason);
                });
    }
}
