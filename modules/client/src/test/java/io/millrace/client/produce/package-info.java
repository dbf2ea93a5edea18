/// Tests of `client.produce`.
@NullMarked
package io.millrace.client.produce;

import org.jspecify.annotations.NullMarked;
