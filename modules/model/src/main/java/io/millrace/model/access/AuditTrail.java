package io.millrace.model.access;

import java.util.List;

/// Takes the lines of the audit log, also about changes that are no Kafka requests. Any thread.
public interface AuditTrail {

    /// Who has tried to change what, and the outcome. It has no secrets.
    ///
    /// @param action such as `DeleteTopics`
    /// @param names  of what is changed
    record Entry(
            Client client,
            String clientId,
            String action,
            List<String> names,
            boolean isAllowed,
            List<String> errors) {}

    void log(Entry entry);

    /// Why no change may be made now; empty if it may.
    default String refusal() {
        return "";
    }
}
