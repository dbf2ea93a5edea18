/// # quorum.image: the newest metadata image of a node
///
/// - **Responsible for** holding the image and telling listeners of the next one, and keeping work on large images
///   off the quorum loop.
/// - **Not responsible for** where images come from.
/// - **Used by** `quorum` and `quorum.balance`.
/// - **Thread** the quorum loop; any thread may read the image.
///
/// Read [MetadataCache] first, then [ImageWorker].
@NullMarked
package io.millrace.quorum.image;

import org.jspecify.annotations.NullMarked;
