/// Connects the HTTP port with the rest of the node: each client gets an in-process connection to the Kafka API
/// ([HttpSession]), so that its rights and quotas apply. Requests for other nodes are forwarded.
///
/// Runs on the virtual threads of HTTP requests. Read [RestApiStartup] first, then [HttpSessions].
@NullMarked
package io.millrace.node.http;

import org.jspecify.annotations.NullMarked;
