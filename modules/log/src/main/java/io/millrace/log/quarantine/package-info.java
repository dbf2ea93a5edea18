/// Corrupt batches: finding them ([IntegrityScan]), and keeping their offsets and bytes ([Quarantine]).
///
/// Scans run on file threads; a [Quarantine] belongs to the event loop of its log. Read [Quarantine] first.
@NullMarked
package io.millrace.log.quarantine;

import org.jspecify.annotations.NullMarked;
