/// Answers operators: what is where, and whether the store has what the metadata names. Starts the work that
/// they ask for. Read [StorageQueries] first.
@NullMarked
package io.millrace.tiering.report;

import org.jspecify.annotations.NullMarked;
