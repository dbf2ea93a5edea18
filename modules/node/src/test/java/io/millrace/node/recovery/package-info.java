/// Tests of `node.recovery`.
@NullMarked
package io.millrace.node.recovery;

import org.jspecify.annotations.NullMarked;
