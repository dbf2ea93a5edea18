/// Tests of `node.tls`.
@NullMarked
package io.millrace.node.tls;

import org.jspecify.annotations.NullMarked;
