package io.millrace.net;

/// How long an iteration of an event loop took, and why.
///
/// @param durationNs   what passed on the clock
/// @param cpuNs        the CPU time of the loop's thread; for the rest it waited: for a core, a garbage collection,
///                     a disk or a lock
/// @param collectionMs for how long garbage collections stopped the process
/// @param activity     what took most of the time: the request, or the class of the task
/// @param activityNs   how long that took on the clock
record MeasuredIteration(long durationNs, long cpuNs, long collectionMs, String activity, long activityNs) {

    static final MeasuredIteration NONE = new MeasuredIteration(0, 0, 0, "", 0);
}
