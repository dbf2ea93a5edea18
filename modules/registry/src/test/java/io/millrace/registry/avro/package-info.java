/// Tests of `registry.avro`.
@NullMarked
package io.millrace.registry.avro;

import org.jspecify.annotations.NullMarked;
