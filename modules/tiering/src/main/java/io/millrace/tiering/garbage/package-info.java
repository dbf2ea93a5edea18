/// Decides whether an object in the store may go, and deletes it. Read [Verdict] first, then [Evidence]. Sweeps,
/// discards and reports call it on their event loops; when they run is not decided here.
@NullMarked
package io.millrace.tiering.garbage;

import org.jspecify.annotations.NullMarked;
