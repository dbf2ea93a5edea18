/// # disk.local: tests
@NullMarked
package io.millrace.disk.local;

import org.jspecify.annotations.NullMarked;
