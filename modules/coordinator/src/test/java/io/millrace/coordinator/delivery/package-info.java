@NullMarked
package io.millrace.coordinator.delivery;

import org.jspecify.annotations.NullMarked;
