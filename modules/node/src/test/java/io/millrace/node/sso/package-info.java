@NullMarked
package io.millrace.node.sso;

import org.jspecify.annotations.NullMarked;
