/// Tests of `node.cluster`.
@NullMarked
package io.millrace.node.cluster;

import org.jspecify.annotations.NullMarked;
