/// # broker.audit: who has changed what
///
/// [io.millrace.broker.audit.AuditLog] writes a line for each change of the cluster that a client requests.
/// `AuditedNames` finds what Kafka's requests are about, and `AuditedOperations` what private operations change.
@NullMarked
package io.millrace.broker.audit;

import org.jspecify.annotations.NullMarked;
