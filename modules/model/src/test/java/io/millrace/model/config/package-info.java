/// Tests of `model.config`.
@NullMarked
package io.millrace.model.config;

import org.jspecify.annotations.NullMarked;
