/// The tests of this package.
@NullMarked
package io.millrace.metadata.controller;

import org.jspecify.annotations.NullMarked;
