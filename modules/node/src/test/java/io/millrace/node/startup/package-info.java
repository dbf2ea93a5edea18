/// Tests of `node.startup`.
@NullMarked
package io.millrace.node.startup;

import org.jspecify.annotations.NullMarked;
