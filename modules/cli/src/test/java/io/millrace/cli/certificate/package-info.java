@NullMarked
package io.millrace.cli.certificate;

import org.jspecify.annotations.NullMarked;
