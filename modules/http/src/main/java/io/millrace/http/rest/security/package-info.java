/// Who sends a request, whether a browser may send it, and the routes for users and ACLs.
///
/// Routes run on the virtual thread of their request. Read [KafkaSessions] first, then [BrowserRequests].
@NullMarked
package io.millrace.http.rest.security;

import org.jspecify.annotations.NullMarked;
