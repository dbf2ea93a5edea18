/// Tests of `node.listener`.
@NullMarked
package io.millrace.node.listener;

import org.jspecify.annotations.NullMarked;
