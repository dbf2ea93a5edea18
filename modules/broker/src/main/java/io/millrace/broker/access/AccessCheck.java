package io.millrace.broker.access;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Passes a request on to its handler, as far as the client has the rights that it needs.
///
/// @param <Q> the generated request class of kafka-clients
/// @param <R> the generated response class
@FunctionalInterface
public interface AccessCheck<Q extends ApiMessage, R extends ApiMessage> {

    /// Handles `request`, or a part of it, with `handler`.
    ///
    /// @return completes on the connection's loop
    Promise<R> handle(RequestContext context, Q request, ApiHandler<Q, R> handler);

    /// Whether a client lacks a right for a whole request: the error, or NONE.
    @FunctionalInterface
    interface Requirement<Q> {
        Errors check(RequestContext context, Q request);
    }

    /// Adds errors for the refused items of a request to the response.
    @FunctionalInterface
    interface Refusal<R, I> {
        void add(RequestContext context, R response, List<I> refused);
    }

    /// Everybody may send the request.
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> none() {
        return (context, request, handler) -> handler.handle(context, request);
    }

    /// The whole request is refused if the client lacks a right.
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> requires(Requirement<Q> requirement) {
        return (context, request, handler) -> {
            var code = requirement.check(context, request);
            return code == Errors.NONE ? handler.handle(context, request) : refuse(context, code);
        };
    }

    /// The request needs the right to do `operation` with the cluster.
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> requiresOfCluster(Operation operation) {
        return (context, request, handler) -> context.access().allowsInCluster(operation)
                ? handler.handle(context, request)
                : refuseInCluster(context, operation);
    }

    /// Each item of the request, such as a topic, needs a right. The handler gets the items for which the client
    /// has it, and nothing if there are none.
    ///
    /// @param items         the items of a request, as a collection that can be changed
    /// @param isAllowed     whether the client may use an item
    /// @param emptyResponse a response without items
    static <Q extends ApiMessage, R extends ApiMessage, I> AccessCheck<Q, R> forEach(
            Function<Q, Collection<I>> items,
            BiPredicate<RequestContext, I> isAllowed,
            Supplier<R> emptyResponse,
            Refusal<R, I> refusal) {
        return (context, request, handler) -> {
            var remaining = items.apply(request);
            var refused = removeRefused(remaining, item -> isAllowed.test(context, item));
            if (refused.isEmpty()) return handler.handle(context, request);
            var answer =
                    remaining.isEmpty() ? Promise.completed(emptyResponse.get()) : handler.handle(context, request);
            return answer.map(response -> {
                refusal.add(context, response, refused);
                return response;
            });
        };
    }

    /// The handler gets the whole request. Then `filter` removes from the response what the client may not know.
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> hides(BiConsumer<RequestContext, R> filter) {
        return (context, request, handler) -> handler.handle(context, request).map(response -> {
            filter.accept(context, response);
            return response;
        });
    }

    /// First this check, then `next`.
    default AccessCheck<Q, R> then(AccessCheck<Q, R> next) {
        return (context, request, handler) ->
                handle(context, request, (sameContext, rest) -> next.handle(sameContext, rest, handler));
    }

    /// The response that refuses the whole request.
    @SuppressWarnings("unchecked") // Kafka builds the response that belongs to the request
    static <R extends ApiMessage> Promise<R> refuse(RequestContext context, Errors code) {
        return Promise.completed((R) context.errorResponse(code));
    }

    /// The same for a client that may not do `operation` with the cluster. If the response has a message, that
    /// names the right.
    @SuppressWarnings("unchecked") // as above
    private static <R extends ApiMessage> Promise<R> refuseInCluster(RequestContext context, Operation operation) {
        var right = context.missingRight(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        return Promise.completed((R) context.errorResponse(Errors.CLUSTER_AUTHORIZATION_FAILED, right.message()));
    }

    static Errors errorUnless(boolean isAllowed, Errors code) {
        return isAllowed ? Errors.NONE : code;
    }

    /// Removes the items that are not allowed, and returns them.
    static <I> List<I> removeRefused(Collection<I> items, Predicate<I> isAllowed) {
        var refused = new ArrayList<I>();
        items.removeIf(item -> {
            if (isAllowed.test(item)) return false;
            refused.add(item);
            return true;
        });
        return refused;
    }

    /// The responses of the handler, and errors for the refused items.
    static <O, I> List<O> joined(Collection<O> answered, List<I> refused, Function<I, O> toError) {
        var all = new ArrayList<O>(answered.size() + refused.size());
        all.addAll(answered);
        for (var item : refused) all.add(toError.apply(item));
        return all;
    }
}
