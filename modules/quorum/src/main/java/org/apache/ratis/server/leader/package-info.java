/// Extends a class of Apache Ratis that is private to its package: [SteadyLogAppender].
@NullMarked
package org.apache.ratis.server.leader;

import org.jspecify.annotations.NullMarked;
