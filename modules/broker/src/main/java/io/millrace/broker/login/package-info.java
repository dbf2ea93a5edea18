/// The login of clients with SASL.
@NullMarked
package io.millrace.broker.login;

import org.jspecify.annotations.NullMarked;
