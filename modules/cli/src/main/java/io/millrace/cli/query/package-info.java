/// Cluster queries that several commands share. Nothing here prints.
///
/// What the REST API needs too is in the module `client`. Read [TopicQueries] first.
@NullMarked
package io.millrace.cli.query;

import org.jspecify.annotations.NullMarked;
