/// Tests of `node.partition`.
@NullMarked
package io.millrace.node.partition;

import org.jspecify.annotations.NullMarked;
