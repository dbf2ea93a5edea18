/// Tests of `tiering.compaction`.
@NullMarked
package io.millrace.tiering.compaction;

import org.jspecify.annotations.NullMarked;
