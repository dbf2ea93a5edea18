/// Tests of `certificate`.
@NullMarked
package io.millrace.certificate;

import org.jspecify.annotations.NullMarked;
