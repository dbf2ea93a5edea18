/// Writes objects and manifests, commits them, and deletes what no manifest names any more. Belongs to the event
/// loop of the partition. Read [ManifestChange] first.
@NullMarked
package io.millrace.tiering.write;

import org.jspecify.annotations.NullMarked;
