package io.millrace.quorum;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.LongestWaits;
import java.util.function.Function;
import java.util.function.Supplier;

/// What the quorum needs from the node to report its health.
///
/// @param serverValues the effective server settings of this node, for an image
/// @param diskWaits    the waits for the disks since the last call; must not block
public record HealthContext(Function<ClusterImage, ConfigValues> serverValues, Supplier<LongestWaits> diskWaits) {}
