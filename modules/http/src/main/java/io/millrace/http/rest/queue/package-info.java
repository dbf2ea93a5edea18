/// The routes `/api/v1/queues`: their bodies and responses. The package `client.queue` does the work, on the virtual
/// thread of the request. Read [QueueRoutes] first.
@NullMarked
package io.millrace.http.rest.queue;

import org.jspecify.annotations.NullMarked;
