/// # model.system: what files and sockets both need of the operating system
///
/// [Errno] recognizes its errors in exceptions, [NioInternals] finds file descriptors, and [CompletionLoop] lets
/// it wake an event loop. [StandardStream] recognizes terminals. State machines must not use them.
///
/// - **Used by** `disk`, `logdir`, `net`, `quorum`, `node` and `cli`.
/// - **Thread** any.
@NullMarked
package io.millrace.model.system;

import org.jspecify.annotations.NullMarked;
