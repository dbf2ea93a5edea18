/// Tests of `rpc`: several nodes in one process, connected by real sockets on the loopback interface.
@NullMarked
package io.millrace.rpc;

import org.jspecify.annotations.NullMarked;
