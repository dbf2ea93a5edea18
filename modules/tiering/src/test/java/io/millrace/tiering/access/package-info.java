/// Tests of what the parts of tiering share.
@NullMarked
package io.millrace.tiering.access;

import org.jspecify.annotations.NullMarked;
