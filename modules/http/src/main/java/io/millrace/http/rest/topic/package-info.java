/// The routes that list, describe, create, change and delete topics.
///
/// Routes run on the virtual thread of their request. Read [TopicRoutes] first.
@NullMarked
package io.millrace.http.rest.topic;

import org.jspecify.annotations.NullMarked;
