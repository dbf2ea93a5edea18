@NullMarked
package io.millrace.node.token;

import org.jspecify.annotations.NullMarked;
