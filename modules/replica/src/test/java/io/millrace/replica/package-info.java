/// # replica: tests
///
/// A real log directory on a real disk; tests step the event loop and the file threads ([ReplicaFixture]).
@NullMarked
package io.millrace.replica;

import org.jspecify.annotations.NullMarked;
