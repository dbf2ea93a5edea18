/// The requests with which the console logs in at an identity provider. The protocol itself is in `node.sso`.
///
/// Runs on the virtual threads of HTTP requests. Read [SingleSignOn] first.
@NullMarked
package io.millrace.http.sso;

import org.jspecify.annotations.NullMarked;
