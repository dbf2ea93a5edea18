/// The Produce API: appends record batches to partitions.
@NullMarked
package io.millrace.broker.produce;

import org.jspecify.annotations.NullMarked;
