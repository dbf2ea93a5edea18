/// Tests of `registry.protobuf`.
@NullMarked
package io.millrace.registry.protobuf;

import org.jspecify.annotations.NullMarked;
