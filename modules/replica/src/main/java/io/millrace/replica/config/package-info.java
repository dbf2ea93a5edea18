/// # replica.config: the settings of a topic, as its partitions use them
///
/// - **Responsible for** turning the values of settings into records.
/// - **Not responsible for** names, defaults and ranges of settings (the module `config`).
/// - **Used by** `replica`, and the features that take part in appends.
/// - **Thread** any thread; the records are immutable.
///
/// Read [TopicConfig] first.
@NullMarked
package io.millrace.replica.config;

import org.jspecify.annotations.NullMarked;
