/// The commands `millrace topic view ...`: views show the records of a topic that match a filter.
@NullMarked
package io.millrace.cli.view;

import org.jspecify.annotations.NullMarked;
