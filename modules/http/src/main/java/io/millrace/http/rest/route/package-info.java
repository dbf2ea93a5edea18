/// What all routes of the REST API share: requests, responses, and problem documents.
///
/// Routes run on the virtual thread of their request. Read [Route] first, then [Problem].
@NullMarked
package io.millrace.http.rest.route;

import org.jspecify.annotations.NullMarked;
