/// # replica.view: tests
@NullMarked
package io.millrace.replica.view;

import org.jspecify.annotations.NullMarked;
