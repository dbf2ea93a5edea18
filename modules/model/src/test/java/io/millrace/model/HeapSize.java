package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.openjdk.jol.info.GraphLayout;
import org.openjdk.jol.info.GraphStats;

/// Measures the heap that real objects take, with JOL. Unit tests run with compact object headers, as nodes do.
///
/// The walk follows every reference, and takes about a second for 100,000 objects. So measure objects that refer to
/// no running thread, and subtract an earlier measurement to leave out what they share.
public final class HeapSize {

    static {
        // Without this property, JOL cannot read the fields of records and lambdas.
        System.setProperty("jol.magicFieldOffset", "true");
        // The layout follows from the offsets of fields, so no agent is needed.
        System.setProperty("jol.skipDynamicAttach", "true");
        System.setProperty("jol.skipHotspotSAAttach", "true");
    }

    private HeapSize() {}

    /// The bytes of all objects that can be reached from `roots`.
    public static long of(Object... roots) {
        return GraphStats.parseInstance(roots).totalSize();
    }

    /// Fails if `measuredBytes` exceed `assumedBytes`, with the classes that can be reached from `root`.
    public static void assertAtMost(long assumedBytes, long measuredBytes, Object root) {
        assertTrue(
                measuredBytes <= assumedBytes,
                () -> "it takes %,d bytes, but %,d are assumed%n%s"
                        .formatted(
                                measuredBytes,
                                assumedBytes,
                                GraphLayout.parseInstance(root).toFootprint()));
    }
}
