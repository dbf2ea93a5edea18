package io.millrace.acceptance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a light scenario that takes a minute or more, so that [Admission] starts it before the others of its [Weight].
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface Slow {}
