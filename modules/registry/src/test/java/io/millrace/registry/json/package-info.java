/// Tests of `registry.json`.
@NullMarked
package io.millrace.registry.json;

import org.jspecify.annotations.NullMarked;
