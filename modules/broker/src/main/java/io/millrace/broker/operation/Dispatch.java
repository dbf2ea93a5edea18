package io.millrace.broker.operation;

import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/// Where one request goes: to a private operation, or to Kafka's handler of its API. The check of the API calls
/// [#handle] if the client has the permissions for the API.
public sealed interface Dispatch extends ApiHandler<ApiMessage, ApiMessage>
        permits Dispatch.ToKafkaHandler, OperationCall {

    /// @param operations the rows that the request's API carries. If the request has the tags of several rows, the
    ///                   first row counts
    static Dispatch of(
            ApiMessage request,
            List<OperationRow<?, ?, ?, ?>> operations,
            ApiHandler<ApiMessage, ApiMessage> kafkaHandler) {
        for (var row : operations) {
            var call = OperationCall.of(row, request, kafkaHandler);
            if (call != null) return call;
        }
        return new ToKafkaHandler(kafkaHandler);
    }

    /// What a private operation changes, for the audit log. Empty if the request is no such operation, is
    /// malformed, or changes nothing.
    Optional<Change> change();

    /// A request that is no private operation.
    record ToKafkaHandler(ApiHandler<ApiMessage, ApiMessage> handler) implements Dispatch {

        @Override
        public Optional<Change> change() {
            return Optional.empty();
        }

        @Override
        public Promise<ApiMessage> handle(RequestContext context, ApiMessage request) {
            return handler.handle(context, request);
        }
    }
}
