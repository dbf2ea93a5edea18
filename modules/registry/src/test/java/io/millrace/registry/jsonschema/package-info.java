/// Tests of `registry.jsonschema`.
@NullMarked
package io.millrace.registry.jsonschema;

import org.jspecify.annotations.NullMarked;
