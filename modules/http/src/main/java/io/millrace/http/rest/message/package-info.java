/// The routes that write, read, stream and search messages, and the JSON form of a message.
///
/// Routes run on the virtual thread of their request. Read [ProduceRoute] first, then [ReadRoute].
@NullMarked
package io.millrace.http.rest.message;

import org.jspecify.annotations.NullMarked;
