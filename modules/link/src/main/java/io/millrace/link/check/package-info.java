/// Compares both clusters for `link check`, and changes nothing. Runs on the first event loop of any node. Start with
/// [LinkCheck].
@NullMarked
package io.millrace.link.check;

import org.jspecify.annotations.NullMarked;
