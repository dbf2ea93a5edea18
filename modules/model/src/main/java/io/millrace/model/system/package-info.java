/// # model.system: errors of the operating system
///
/// [Errno] recognizes them in exceptions. It asks the C library, so state machines must not use it.
///
/// - **Used by** `disk`, `net`, `quorum`, `node` and `cli`.
/// - **Thread** any.
@NullMarked
package io.millrace.model.system;

import org.jspecify.annotations.NullMarked;
