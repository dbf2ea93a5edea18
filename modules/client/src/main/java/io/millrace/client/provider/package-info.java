/// Kafka's config providers for files, for nodes and the command line. They differ from Kafka's only in reading
/// files as [io.millrace.model.UserText]. Each belongs to the thread that reads the settings.
@NullMarked
package io.millrace.client.provider;

import org.jspecify.annotations.NullMarked;
