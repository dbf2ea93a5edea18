/// A package of Apache Ratis. Contains only the replacements for two of its classes: [FileUtils] and
/// [JmxRegister].
@NullMarked
package org.apache.ratis.util;

import org.jspecify.annotations.NullMarked;
