/// # checker: verifies the histories of Kafka clients
///
/// Test clients record what they do and see as [Event]s. [Checker] reads the events of all clients in the
/// order of time, and reports records that were lost, duplicated, reordered or skipped, and offsets that went
/// backwards. It is like the checkers of Jepsen.
///
/// - **Responsible for** what a partition guarantees to producers and consumers.
/// - **Not responsible for** running a cluster, simulated or real.
/// - **Used by** the simulator (`sim`) and the system tests with real processes (`testing/system-tests/faults`).
/// - **Thread** one for each checker.
///
/// Read [Event] first, then [Checker]; [Anomaly] lists what can be found.
@NullMarked
package io.millrace.checker;

import org.jspecify.annotations.NullMarked;
