/// # client: what the command line and the REST API both do
///
/// - `deadletter`: listing, redriving and purging dead letters.
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
