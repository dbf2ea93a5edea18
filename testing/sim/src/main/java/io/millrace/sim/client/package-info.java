/// Clients for simulations with several clusters, which send one request after the other. Read [SiteClient] first.
@NullMarked
package io.millrace.sim.client;

import org.jspecify.annotations.NullMarked;
