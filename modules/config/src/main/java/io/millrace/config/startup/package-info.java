/// # config.startup: the configuration with which a server starts
///
/// - **Responsible for** the syntax of property files, references to config providers, conflicts between settings,
///   and importing the configuration of a Kafka broker.
/// - **Not responsible for** the definitions of settings (`config`), or reading files.
/// - **Used by** `node`, and commands of `cli`.
/// - **Thread** a [StartupConfigReader] belongs to one thread; its result is immutable.
///
/// Read [StartupConfigReader] first, then [StartupConfig].
@NullMarked
package io.millrace.config.startup;

import org.jspecify.annotations.NullMarked;
