/// TLS for clients: the certificate of each listener, from the settings or from the cluster's authority, and
/// its renewal. Created on the main thread. Read [ListenerTls] first.
@NullMarked
package io.millrace.node.tls;

import org.jspecify.annotations.NullMarked;
