/// The command group `millrace storage`: what is in the object store, and whether it is whole.
@NullMarked
package io.millrace.cli.storage;

import org.jspecify.annotations.NullMarked;
