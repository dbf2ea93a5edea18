/// # config: settings
///
/// - Definitions: [ConfigKey] is one setting; [ServerSettings], [CoordinatorSettings], [TopicDefaults],
///   [TopicSettings], [GroupSettings] and [ClientMetricsSettings] list them, mostly under Kafka's names
/// - Lookup by name: [SettingRegistry] has these and all other names of Kafka
/// - Startup: the package `startup` parses and validates files and flags
/// - Values: [ConfigValues] has values in layers; [LayeredServerConfig] merges the startup configuration with
///   dynamic settings, for DescribeConfigs too
/// - Meaning: [TopicPolicy] says what the settings of a topic mean
/// - Addresses: [Listeners], [HostPort]
///
/// What it is for:
///
/// - **Responsible for** names, types, ranges, defaults, the syntax of property files and addresses.
/// - **Not responsible for** reading files or the metadata log; resolving or binding addresses.
/// - **Used by** every module that has settings.
/// - **Thread** any thread; all values are immutable.
@NullMarked
package io.millrace.config;

import org.jspecify.annotations.NullMarked;
