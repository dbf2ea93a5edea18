/// # An HTTP/1.1 server for many waiting requests
///
/// It has the interface of the JDK's server (`com.sun.net.httpserver`), and a handler runs on a virtual thread, so it
/// may block. A connection has no buffers while its request waits.
///
/// - **Responsible for** connections, TLS, the syntax of requests and responses, and their limits.
/// - **Not responsible for** paths below the prefix of a handler, methods, and content.
/// - **Thread** one virtual thread for each connection.
///
/// Read [HttpListener] first, then [HttpConnection].
@NullMarked
package io.millrace.http.server;

import org.jspecify.annotations.NullMarked;
