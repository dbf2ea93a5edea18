/// Decides what a restore takes from the store. Needs no running node, and belongs to one thread. Read
/// [RestorePlan] first.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
