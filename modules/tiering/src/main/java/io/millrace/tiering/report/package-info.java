/// Answers operators: what is where, and whether the store has what the metadata names. Read [StorageQueries]
/// first.
@NullMarked
package io.millrace.tiering.report;

import org.jspecify.annotations.NullMarked;
