@NullMarked
package io.millrace.node.restore;

import org.jspecify.annotations.NullMarked;
