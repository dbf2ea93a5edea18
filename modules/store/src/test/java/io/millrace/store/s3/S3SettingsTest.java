package io.millrace.store.s3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.store.S3Server;
import java.util.Map;
import org.junit.jupiter.api.Test;

class S3SettingsTest {

    @Test
    void anEndpointGetsTheBucketInThePathUnlessThatIsTurnedOff() {
        var settings = ConfigValues.of(S3Server.settingsFor("http://127.0.0.1"));
        assertTrue(S3Settings.of("records", settings).isPathStyle());
        assertFalse(S3Settings.of("records", settings.overriddenBy(Map.of("object.store.path.style", "false")))
                .isPathStyle());
    }
}
