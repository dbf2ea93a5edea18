package io.millrace.broker.operation;

import io.millrace.model.Promise;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestQueue;
import io.millrace.wire.operation.Reply;

/// Carries out a private operation that is well-formed and permitted. Runs on the connection's loop and must not
/// block. It need not count the error of a refusal.
///
/// @param <Q> what the sender asks for
/// @param <A> the answer
@FunctionalInterface
public interface OperationHandler<Q, A> {

    /// @return completes on the connection's loop
    Promise<Reply<A>> answer(RequestContext context, Q question);

    /// The same handler, whose requests wait in `queue`.
    static <Q, A> OperationHandler<Q, A> queued(RequestQueue queue, OperationHandler<Q, A> handler) {
        return (context, question) -> queue.submit(context, () -> handler.answer(context, question));
    }
}
