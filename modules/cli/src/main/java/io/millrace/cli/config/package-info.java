/// The commands `config list`, `get`, `set` and `unset`: settings of topics, brokers, groups and client metrics.
///
/// [io.millrace.cli.query.ConfigTarget] selects the resource, and reads and changes its settings.
@NullMarked
package io.millrace.cli.config;

import org.jspecify.annotations.NullMarked;
