/// The commands `millrace user ...`: users that log in with a password.
@NullMarked
package io.millrace.cli.user;

import org.jspecify.annotations.NullMarked;
