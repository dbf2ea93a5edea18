/// Counts what a plan costs, from the effects of its steps. Begin with [CostSurvey].
///
/// It only reads, with the permissions of the user. Commands and routes present the result, and decide whether to
/// ask. Calls block.
@NullMarked
package io.millrace.client.cost;

import org.jspecify.annotations.NullMarked;
