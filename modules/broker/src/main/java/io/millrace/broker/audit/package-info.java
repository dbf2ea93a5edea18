/// # broker.audit: who has changed what
///
/// [io.millrace.broker.audit.AuditLog] writes a line for each change of the cluster that a client requests.
/// `AuditedNames` finds what a request is about.
@NullMarked
package io.millrace.broker.audit;

import org.jspecify.annotations.NullMarked;
