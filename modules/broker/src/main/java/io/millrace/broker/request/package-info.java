/// Shared by the handlers of all APIs: the request's context, its limits, and lookups of partitions, nodes and
/// settings.
@NullMarked
package io.millrace.broker.request;

import org.jspecify.annotations.NullMarked;
