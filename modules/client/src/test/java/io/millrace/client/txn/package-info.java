/// Tests of `client.txn`.
@NullMarked
package io.millrace.client.txn;

import org.jspecify.annotations.NullMarked;
