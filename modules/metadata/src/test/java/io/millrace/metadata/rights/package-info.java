/// Tests of `metadata.rights`.
@NullMarked
package io.millrace.metadata.rights;

import org.jspecify.annotations.NullMarked;
