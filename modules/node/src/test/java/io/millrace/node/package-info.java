/// # Tests of node
@NullMarked
package io.millrace.node;

import org.jspecify.annotations.NullMarked;
