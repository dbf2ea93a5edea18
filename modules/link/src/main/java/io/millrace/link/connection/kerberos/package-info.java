/// Gets Kerberos tickets for `link.connection`, with the JDK. Not for event loops.
/// Start with [KeytabLogin].
@NullMarked
package io.millrace.link.connection.kerberos;

import org.jspecify.annotations.NullMarked;
