package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BuildInfoTest {

    @Test
    void theBuildSetsTheVersionAndTheCommit() {
        var build = BuildInfo.CURRENT.format();
        assertTrue(build.matches("\\d+\\.\\d+\\.\\d+\\S* \\(commit ([0-9a-f]{10}|unknown)\\)"), build);
    }
}
