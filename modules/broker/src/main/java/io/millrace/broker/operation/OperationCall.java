package io.millrace.broker.operation;

import static java.util.Objects.requireNonNull;

import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.Promise;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.Reply;
import java.nio.BufferUnderflowException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One request for a private operation: decodes it, checks its permission, runs its handler and encodes the reply.
///
/// The request is decoded once, so the audit log, the permission and the handler see the same question. It is
/// decoded as late as possible, so that a sender without permission causes little work. Only a change is decoded
/// before any check, because the audit log names refused changes too.
///
/// If a change takes its subject from a list of the carrier, such as the topics, that list must have exactly one
/// item. The carrier's check removes refused items only after the change has been decoded, so with a second item
/// the handler could get a subject that the check has refused.
final class OperationCall<Q, A, M extends ApiMessage, R extends ApiMessage> implements Dispatch {

    /// The reason why a request is malformed may quote the request, and so can be very long. A reason is truncated
    /// to this many characters, so that it fits into a string of the response.
    private static final int MAX_REASON_CHARS = 1_000;

    private static final String NO_MEMORY =
            "the node has no memory for so large a request now; repeat it, or send smaller requests";

    private sealed interface Decoded<Q> {}

    private record WellFormed<Q>(Q question) implements Decoded<Q> {}

    private record Malformed<Q>(String reason) implements Decoded<Q> {}

    private final OperationRow<Q, A, M, R> row;
    private final M request;
    private final ApiHandler<ApiMessage, ApiMessage> kafkaHandler;

    private final DecodedSize decodedSize = new DecodedSize(RequestContext.MAX_PARSED_BYTES);

    /// Null until it is needed.
    private @Nullable Decoded<Q> decoded;

    private OperationCall(OperationRow<Q, A, M, R> row, M request, ApiHandler<ApiMessage, ApiMessage> kafkaHandler) {
        this.row = row;
        this.request = request;
        this.kafkaHandler = kafkaHandler;
    }

    /// Null if the request is not the operation of this row.
    ///
    /// @param request of the API that carries the operation
    static <Q, A, M extends ApiMessage, R extends ApiMessage> @Nullable Dispatch of(
            OperationRow<Q, A, M, R> row, ApiMessage request, ApiHandler<ApiMessage, ApiMessage> kafkaHandler) {
        @SuppressWarnings("unchecked") // M is the request class of the carrier
        var carrier = (M) request;
        return row.operation().isIn(carrier) ? new OperationCall<>(row, carrier, kafkaHandler) : null;
    }

    @Override
    public Promise<ApiMessage> handle(RequestContext context, ApiMessage carrier) {
        return ifAllowed(context, row.permission().checkSender(context), () -> switch (decode()) {
            case Malformed<Q>(var reason) -> Promise.completed(refuse(context, Errors.INVALID_REQUEST, reason));
            case WellFormed<Q>(var question) ->
                ifAllowed(context, row.permission().checkQuestion(context, question), () -> answer(context, question));
        });
    }

    @Override
    public Optional<Change> change() {
        return row.audit() instanceof Audit.Changes<Q>(var change) && decode() instanceof WellFormed<Q>(var question)
                ? change.apply(question)
                : Optional.empty();
    }

    private Promise<ApiMessage> ifAllowed(
            RequestContext context, Decision decision, Supplier<Promise<ApiMessage>> next) {
        return switch (decision) {
            case Decision.Allowed() -> next.get();
            case Decision.Ignored() -> kafkaHandler.handle(context, request);
            case Decision.Refused(var code, var reason) -> Promise.completed(refuse(context, code, reason));
        };
    }

    private Promise<ApiMessage> answer(RequestContext context, Q question) {
        // waiting would keep the decoded question, which nobody has paid for
        if (decodedSize.bytes() > 0 && !context.reserveMemory(decodedSize.bytes()))
            return Promise.completed(refuse(context, Errors.REQUEST_TIMED_OUT, NO_MEMORY));
        return row.handler().answer(context, question).map(reply -> switch (reply) {
            case Reply.Answered<A>(var answer) -> row.operation().response(request, answer);
            case Reply.Refused<A>(var code, var reason) -> refuse(context, code, reason);
        });
    }

    private ApiMessage refuse(RequestContext context, Errors code, String reason) {
        return row.operation()
                .refusal(request, context.countError(code), requireNonNull(ErrorMessages.shorten(reason)));
    }

    private Decoded<Q> decode() {
        if (decoded != null) return decoded;
        try {
            decoded = new WellFormed<>(row.operation().readRequest(request, decodedSize));
        } catch (UnreadableRecordException | IllegalArgumentException e) {
            decoded = new Malformed<>(excerpt(String.valueOf(e.getMessage())));
        } catch (BufferUnderflowException _) {
            decoded = new Malformed<>("unexpected end of the data");
        }
        return decoded;
    }

    private static String excerpt(String reason) {
        return reason.length() <= MAX_REASON_CHARS ? reason : reason.substring(0, MAX_REASON_CHARS) + "...";
    }
}
