/// Tests of `node.container`.
@NullMarked
package io.millrace.node.container;

import org.jspecify.annotations.NullMarked;
