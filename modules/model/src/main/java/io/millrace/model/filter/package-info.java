/// # model.filter: conditions on the headers of records
///
/// [HeaderFilter] parses a condition such as `tag = 'payment'`, and evaluates it for the [HeaderValues] of a
/// record. Read it first; [FilterParser] has the grammar, [Condition] the meaning of its parts.
///
/// - **Responsible for** the language: syntax, error messages, limits, results.
/// - **Not responsible for** where the headers come from: `model.record` finds them in batches.
/// - **Thread** a filter is immutable; the values of a record belong to one thread.
@NullMarked
package io.millrace.model.filter;

import org.jspecify.annotations.NullMarked;
