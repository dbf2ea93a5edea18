package io.millrace.replica;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Tests with a [ReplicaFixture], which each test method has for itself.
abstract class ReplicaTest {

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    ReplicaFixture fixture;

    @BeforeEach
    void openFixture() throws IOException {
        fixture = newFixture();
    }

    @AfterEach
    void closeFixture() {
        fixture.close();
    }

    ReplicaFixture newFixture() throws IOException {
        return new ReplicaFixture(dir);
    }
}
