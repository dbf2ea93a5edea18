package io.millrace.tiering.write;

import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.garbage.Garbage;
import io.millrace.tiering.read.Downloads;
import io.millrace.tiering.read.Manifests;

/// What changes of manifests use on one event loop.
public record WriteContext(
        StoreAccess access, Manifests manifests, Downloads downloads, ObjectWriter writer, Garbage garbage) {}
