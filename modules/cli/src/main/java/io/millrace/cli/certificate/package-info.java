/// The commands `millrace cert ...`: certificates that the authority of a cluster issues.
@NullMarked
package io.millrace.cli.certificate;

import org.jspecify.annotations.NullMarked;
