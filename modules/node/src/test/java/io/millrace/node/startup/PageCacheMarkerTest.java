package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.disk.local.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCacheMarkerTest {

    /// An operator may change the durability because of the power failure.
    @Test
    void theNextProcessKnowsTheSettingOfTheLastOne(@TempDir Path dir) throws IOException {
        assertEquals(false, new PageCacheMarker(new LocalDisk(), dir).exists());
        new PageCacheMarker(new LocalDisk(), dir).update(true);
        assertEquals(true, new PageCacheMarker(new LocalDisk(), dir).exists());
        new PageCacheMarker(new LocalDisk(), dir).update(true);
        assertEquals(true, new PageCacheMarker(new LocalDisk(), dir).exists());
        new PageCacheMarker(new LocalDisk(), dir).update(false);
        assertEquals(false, new PageCacheMarker(new LocalDisk(), dir).exists());
    }
}
