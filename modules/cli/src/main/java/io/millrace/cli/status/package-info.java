/// The command `millrace status`, as text and as JSON. The module `client` collects the facts. It runs on the thread
/// of the command; read [Status] first.
@NullMarked
package io.millrace.cli.status;

import org.jspecify.annotations.NullMarked;
