/// Tests of `node.logging`.
@NullMarked
package io.millrace.node.logging;

import org.jspecify.annotations.NullMarked;
