/// Asks the nodes about the object store, for the command line and the REST API.
@NullMarked
package io.millrace.client.storage;

import org.jspecify.annotations.NullMarked;
