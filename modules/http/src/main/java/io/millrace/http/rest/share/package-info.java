/// The routes with which workers receive and acknowledge the messages of share groups.
///
/// Routes run on the virtual thread of their request. Read [ReceiveRoute] first, then [AcknowledgeRoute].
@NullMarked
package io.millrace.http.rest.share;

import org.jspecify.annotations.NullMarked;
