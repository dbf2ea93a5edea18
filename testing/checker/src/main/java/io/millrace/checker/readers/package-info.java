/// The habits of real consumers ([ReaderHabit]). The simulator tries them all, and the tests with real clients a
/// sample. All types are values.
@NullMarked
package io.millrace.checker.readers;

import org.jspecify.annotations.NullMarked;
