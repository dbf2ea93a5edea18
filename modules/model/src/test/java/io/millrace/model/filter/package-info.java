/// Tests of [io.millrace.model.filter].
@NullMarked
package io.millrace.model.filter;

import org.jspecify.annotations.NullMarked;
