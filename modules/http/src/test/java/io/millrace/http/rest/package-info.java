@NullMarked
package io.millrace.http.rest;

import org.jspecify.annotations.NullMarked;
