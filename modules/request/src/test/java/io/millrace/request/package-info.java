/// Tests of `request`.
@NullMarked
package io.millrace.request;

import org.jspecify.annotations.NullMarked;
