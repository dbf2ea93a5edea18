/// Tests of `client.group`.
@NullMarked
package io.millrace.client.group;

import org.jspecify.annotations.NullMarked;
