/// # registry.json: JSON as values
///
/// - **Responsible for** parsing and printing JSON with Jackson's streaming core, within limits on depth and
///   numbers.
/// - **Not responsible for** what the members mean.
/// - **Used by** all other packages of `registry`.
/// - **Thread** any; all values are immutable.
///
/// Read [JsonValue] first, then [Json]. [JsonObjectBuilder] creates objects.
@NullMarked
package io.millrace.registry.json;

import org.jspecify.annotations.NullMarked;
