@NullMarked
package io.millrace.request.login;

import org.jspecify.annotations.NullMarked;
