/// Tests of `cli.acl`.
@NullMarked
package io.millrace.cli.acl;

import org.jspecify.annotations.NullMarked;
