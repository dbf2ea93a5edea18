package io.millrace.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.startup.ConfigProviders;
import io.millrace.model.UserText;
import io.millrace.node.startup.KafkaConfigProviders;
import io.millrace.node.startup.StartupException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaConfigProvidersTest {

    private static final String DEFINITIONS = """
            config.providers=env,file,dir
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            config.providers.env.param.allowlist.pattern=PATH|ZONE
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            """;

    @TempDir
    private Path temp;

    private StartOptions options(String settings) throws Exception {
        var file = Files.writeString(temp.resolve("server.properties"), DEFINITIONS + settings);
        return StartOptions.parse(List.of("--config", file.toString()));
    }

    private void assertRefused(String reason, String settings) throws Exception {
        var options = options(settings);
        var refused = assertThrows(StartupException.class, options::settings);
        assertTrue(String.valueOf(refused.getMessage()).contains(reason), refused.getMessage());
        assertTrue(refused.isUsage());
    }

    @Test
    void valuesComeFromTheEnvironmentFilesAndDirectories() throws Exception {
        var secrets = Files.writeString(temp.resolve("zone.properties"), "zone=b\nunused=1\n");
        Files.writeString(temp.resolve("partitions"), "7");
        var settings = options("""
                        broker.rack=rack-${file:%s:zone}
                        num.partitions=${dir:%s:partitions}
                        log.dirs=${env:PATH}
                        """.formatted(secrets, temp)).settings();
        assertEquals("rack-b", settings.texts().get("broker.rack"));
        assertEquals("7", settings.texts().get("num.partitions"));
        assertEquals(System.getenv("PATH"), settings.texts().get("log.dirs"));
        assertEquals(List.of(), settings.warnings());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void filesMayBeginWithAByteOrderMark(String name) throws Exception {
        var encoding = Charset.forName(name);
        var zone = Files.writeString(temp.resolve("zone.properties"), UserText.MARK + "zone=ä\r\n", encoding);
        Files.writeString(temp.resolve("row"), UserText.MARK + "7", encoding);
        var settings = DEFINITIONS + "broker.rack=${file:%s:zone}-${dir:%s:row}\r\n".formatted(zone, temp);
        var file = Files.writeString(temp.resolve("server.properties"), UserText.MARK + settings, encoding);
        var options = StartOptions.parse(List.of("--config", file.toString()));
        assertEquals("ä-7", options.settings().texts().get("broker.rack"));
    }

    @Test
    void aDirectoryProviderReadsOnlyItsAllowedPaths() throws Exception {
        var inner = Files.createDirectory(temp.resolve("inner"));
        Files.writeString(temp.resolve("row"), "7");
        var allowed = "config.providers.dir.param.allowed.paths=" + inner + "\n";
        assertRefused("outside allowed.paths", allowed + "broker.rack=${dir:%s:row}".formatted(temp));
        assertRefused("outside allowed.paths", allowed + "broker.rack=${dir:%s:../row}".formatted(inner));
    }

    @Test
    void aReferenceWithoutValueIsRefusedAndNeverUsedAsTheValue() throws Exception {
        assertRefused(
                "server.properties:6: broker.rack: ${env:ZONE} cannot be replaced: the environment variable ZONE is not"
                        + " set",
                "broker.rack=${env:ZONE}");
        assertRefused("excludes it", "broker.rack=${env:HOME}");
        assertRefused("Could not read", "broker.rack=${file:/nothing/here:zone}");
        assertRefused("there is no config provider 'vault'", "broker.rack=${vault:zone}");
    }

    @Test
    void otherProvidersAreNamed() {
        var provider = new ConfigProviders.Provider("com.example.VaultProvider", Map.of());
        var refused = assertThrows(
                IllegalArgumentException.class, () -> new KafkaConfigProviders().lookUp(provider, "", "zone"));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("com.example.VaultProvider is not available"));
    }
}
