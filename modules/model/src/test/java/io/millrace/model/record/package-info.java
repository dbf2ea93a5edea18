/// Tests of `model.record`.
@NullMarked
package io.millrace.model.record;

import org.jspecify.annotations.NullMarked;
