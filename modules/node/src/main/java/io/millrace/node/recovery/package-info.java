/// Makes a new metadata quorum after a majority of the voters was lost for good. Read [Generation] first.
///
/// - **The command** `millrace cluster recover` is a process of its own ([RecoverCommand]). It collects a
///   [SurvivorReport] from each node ([Survivors]), and decides on a [RecoveryPlan].
/// - **A node** responds to it ([RecoveryRequests]), looks for later generations ([GenerationWatch]), and stores
///   its part in [RecoveryFiles]. Then it starts again, in the same process.
/// - **The commands** `millrace log` read the same files, through [DataDirReplicas].
/// - **Threads** The control loop has the timers; virtual threads read and write the files.
@NullMarked
package io.millrace.node.recovery;

import org.jspecify.annotations.NullMarked;
