/// # fuzz: parsers under generated input
///
/// Each [FuzzTarget] feeds bytes to a parser and asserts what must hold for all of them. [Fuzzer] starts Jazzer in a
/// process of its own, where [JazzerEntry] calls the target on one thread. Read [FuzzTarget] first.
@NullMarked
package io.millrace.fuzz;

import org.jspecify.annotations.NullMarked;
