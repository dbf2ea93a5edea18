/// Replaces a class of Apache Ratis, by coming first on the class path: [DivisionPropertiesImpl].
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
