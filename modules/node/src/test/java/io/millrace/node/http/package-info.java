/// Tests of `node.http`.
@NullMarked
package io.millrace.node.http;

import org.jspecify.annotations.NullMarked;
