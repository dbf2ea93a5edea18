/// Writes objects and manifests, and commits them. Belongs to the event loop of the partition.
/// Read [ManifestChange] first.
@NullMarked
package io.millrace.tiering.write;

import org.jspecify.annotations.NullMarked;
