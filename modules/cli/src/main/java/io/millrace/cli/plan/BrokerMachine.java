package io.millrace.cli.plan;

/// What one machine can do.
///
/// @param cores                 of the processor
/// @param memoryBytes           of the machine
/// @param diskBytes             the size of its disks together
/// @param diskBytesPerSecond    that the disks write and sync
/// @param networkBytesPerSecond in each direction
record BrokerMachine(
        int cores, double memoryBytes, double diskBytes, double diskBytesPerSecond, double networkBytesPerSecond) {}
