/// Reads the tables that spreadsheets and databases export as CSV, for `produce --format csv`. It knows nothing of
/// records. Everything runs on the thread of the command.
///
/// Start with [io.millrace.cli.csv.CsvOptions], which reads a [io.millrace.cli.csv.CsvTable]. Only
/// [io.millrace.cli.csv.CsvLines] uses the library, so other commands do not load it.
@NullMarked
package io.millrace.cli.csv;

import org.jspecify.annotations.NullMarked;
