/// Sums up a cluster for `millrace status`: health, traffic, backlogs and backup. It asks with the permissions of its
/// user, and blocks the calling thread. Read [ClusterStatus] first; [NextStep] has the advice, without I/O.
@NullMarked
package io.millrace.client.status;

import org.jspecify.annotations.NullMarked;
