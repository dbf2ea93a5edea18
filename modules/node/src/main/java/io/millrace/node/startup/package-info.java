/// The steps of a start before anything listens: settings ([NodeConfig], [SettingsFile]), the data directory
/// ([DataDirSetup]), the cluster key and the first administrator.
///
/// Runs on the main thread. A step that fails throws a [StartupException], whose message says what to do.
@NullMarked
package io.millrace.node.startup;

import org.jspecify.annotations.NullMarked;
