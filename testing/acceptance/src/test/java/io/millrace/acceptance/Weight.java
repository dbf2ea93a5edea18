package io.millrace.acceptance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// How many busy servers or browsers a scenario runs at a time, for [Admission]. Without it, the weight is 1.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface Weight {
    int value();
}
