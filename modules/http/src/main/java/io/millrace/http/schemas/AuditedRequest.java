package io.millrace.http.schemas;

import io.millrace.client.KafkaSession;
import io.millrace.model.access.AuditTrail;
import io.millrace.model.access.Client;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import java.net.HttpURLConnection;
import java.util.List;

/// A request to the registry, which gets a line in the audit log if it changes something, or is refused a change.
///
/// Producers register their schemas at every start. That changes nothing, and is not logged.
final class AuditedRequest {

    private final RegistryRequest request;
    private final KafkaSession session;
    private final AuditTrail audit;

    /// Whether the registry has begun to store a change.
    private boolean isWriting;

    AuditedRequest(RegistryRequest request, KafkaSession session, AuditTrail audit) {
        this.request = request;
        this.session = session;
        this.audit = audit;
    }

    RegistryReply handle(SchemaStore store, RegistryAccess access) throws InterruptedException {
        var client = new Client(session.user(), session.address().getHostAddress(), session.userGroups());
        int status = HttpURLConnection.HTTP_INTERNAL_ERROR;
        try {
            var reply = store.handle(request, access, this::beforeChange);
            status = reply.status();
            return reply;
        } finally {
            if (isWriting || (isAttempt(status) && audit.refusal().isEmpty())) audit.log(entry(client, status));
        }
    }

    private String beforeChange() {
        var refusal = audit.refusal();
        isWriting = refusal.isEmpty();
        return refusal;
    }

    private boolean isAttempt(int status) {
        return switch (request.method()) {
            case "PUT", "DELETE" -> true;
            case "POST" -> isError(status) && request.path().matches("(/contexts/[^/]+)?/subjects/.+/versions/?");
            default -> false;
        };
    }

    private AuditTrail.Entry entry(Client client, int status) {
        var target = request.method() + " " + request.path() + (request.query().isEmpty() ? "" : "?" + request.query());
        return new AuditTrail.Entry(
                client,
                KafkaSession.CLIENT_ID,
                "SchemaRegistry",
                List.of(target),
                status != HttpURLConnection.HTTP_FORBIDDEN,
                isError(status) ? List.of("HTTP_" + status) : List.of());
    }

    private static boolean isError(int status) {
        return status >= HttpURLConnection.HTTP_BAD_REQUEST;
    }
}
