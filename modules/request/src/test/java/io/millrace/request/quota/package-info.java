/// Tests of `request.quota`.
@NullMarked
package io.millrace.request.quota;

import org.jspecify.annotations.NullMarked;
