/// The routes that list, redrive and purge dead letters. Their rules are in `client.deadletter`.
///
/// Routes run on the virtual thread of their request. Read [DeadLetterRoutes] first.
@NullMarked
package io.millrace.http.rest.deadletter;

import org.jspecify.annotations.NullMarked;
