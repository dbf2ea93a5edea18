/// Tests of reading CSV.
@NullMarked
package io.millrace.cli.csv;

import org.jspecify.annotations.NullMarked;
