package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.startup.Administrator.SettingsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdministratorTest {

    /// A cluster whose clients use certificates or tokens may have no users any more.
    @Test
    void aDeletedAdministratorIsNotCreatedAgain(@TempDir Path dataDir) throws Exception {
        assertTrue(Administrator.isMissing(dataDir, true, false));
        assertFalse(Administrator.isMissing(dataDir, true, true));
        assertFalse(Administrator.isMissing(dataDir, false, false));
        Files.writeString(dataDir.resolve("ca.pem"), "");
        assertFalse(Administrator.isMissing(dataDir, true, false));
    }

    @Test
    void onlyTheFirstNodeMissesTheFiles(@TempDir Path dataDir) throws Exception {
        assertEquals(SettingsFiles.MISSING, Administrator.find(dataDir, true));
        assertEquals(SettingsFiles.ELSEWHERE, Administrator.find(dataDir, false));
        Files.writeString(dataDir.resolve("admin.properties"), "");
        assertEquals(SettingsFiles.HERE, Administrator.find(dataDir, true));
    }
}
