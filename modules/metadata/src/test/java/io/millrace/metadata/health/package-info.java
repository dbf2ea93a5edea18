@NullMarked
package io.millrace.metadata.health;

import org.jspecify.annotations.NullMarked;
