/// The commands `quota list`, `set` and `remove`: limits for users, client ids, IP addresses and topics.
///
/// [QuotaTarget] selects what a limit applies to.
@NullMarked
package io.millrace.cli.quota;

import org.jspecify.annotations.NullMarked;
