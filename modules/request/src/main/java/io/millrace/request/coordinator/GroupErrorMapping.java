package io.millrace.request.coordinator;

import static java.util.Objects.requireNonNull;

import io.millrace.request.ErrorMessages;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Maps errors of the coordinator's partition to error codes of the group APIs, as Kafka does.
///
/// For example, too few in-sync replicas become COORDINATOR_NOT_AVAILABLE, and another leader NOT_COORDINATOR.
public final class GroupErrorMapping {

    private GroupErrorMapping() {}

    /// Maps an error, counts it in the metrics, and returns its numeric code.
    public static short toClientCode(RequestContext context, Errors code) {
        return context.countError(toClientError(code)).code();
    }

    public static Errors toClientError(Errors code) {
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE -> Errors.UNKNOWN_SERVER_ERROR;
            default -> code;
        };
    }

    /// The message for a client: the reason if there is one, else Kafka's text for the code.
    public static String messageOf(short code, @Nullable String reason) {
        return reason == null ? Errors.forCode(code).message() : requireNonNull(ErrorMessages.shorten(reason));
    }

    /// The exception for a response of a type that the command cannot have.
    public static IllegalStateException unexpectedResponse(Object response) {
        return new IllegalStateException(
                "unexpected response type " + response.getClass().getName());
    }
}
