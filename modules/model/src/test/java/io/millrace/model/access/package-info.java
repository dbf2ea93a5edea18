/// Tests of `model.access`.
@NullMarked
package io.millrace.model.access;

import org.jspecify.annotations.NullMarked;
