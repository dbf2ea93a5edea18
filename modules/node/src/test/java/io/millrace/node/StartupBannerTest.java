package io.millrace.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.Administrator.SettingsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartupBannerTest {

    private static final Path DATA = Path.of("/home/anna/data");

    @Test
    void itShowsTheAddressesAndCommandsToTry() {
        var ready = new StartupBanner(
                "0.1.0",
                List.of("127.0.0.1:9092"),
                "127.0.0.1:9092",
                Optional.empty(),
                "127.0.0.1:9093",
                "http://127.0.0.1:9644",
                DATA,
                "s3://records/live",
                true);
        assertEquals("""
                millrace 0.1.0 is ready for Kafka clients at 127.0.0.1:9092, after 0.71 s
                  data  /home/anna/data
                  store s3://records/live
                  nodes 127.0.0.1:9093
                  http  http://127.0.0.1:9644
                  try   bin/millrace produce greetings hello
                        bin/millrace consume greetings""", ready.format("bin/millrace", 712));
    }

    @Test
    void theCommandsIncludeANonDefaultAddressAndCreateTheTopicIfNecessary() {
        var clients = List.of("0.0.0.0:19092", "[::1]:19093");
        var ready = new StartupBanner(
                "0.1.0", clients, "127.0.0.1:19092", Optional.empty(), "127.0.0.1:19094", "", DATA, "", false);
        assertEquals("""
                millrace 0.1.0 is ready for Kafka clients at 0.0.0.0:19092, [::1]:19093, after 1.00 s
                  data  /home/anna/data
                  nodes 127.0.0.1:19094
                  try   millrace topic create greetings --bootstrap 127.0.0.1:19092
                        millrace produce greetings hello --bootstrap 127.0.0.1:19092
                        millrace consume greetings --bootstrap 127.0.0.1:19092""", ready.format("millrace", 1_000));
    }

    @Test
    void theFirstStartWithLoginsShowsTheFilesOfTheAdministrator() {
        var first = banner(new Administrator(DATA, SettingsFiles.NEW, false));
        assertEquals("""
                millrace 0.1.0 is ready for Kafka clients at 10.0.0.1:9092, after 1.00 s
                  data  /home/anna/data
                  nodes 127.0.0.1:9093
                  login clients need a user. These files are for the administrator; keep them secret:
                        /home/anna/data/admin.properties for Java clients, and for millrace --command-config
                        /home/anna/data/admin.conf for librdkafka and kcat, with the certificate /home/anna/data/ca.pem
                        every user may do everything, until you run: millrace acl enable
                  try   millrace user create NAME --command-config /home/anna/data/admin.properties
                        millrace produce greetings hello --command-config /home/anna/data/admin.properties
                        millrace consume greetings --command-config /home/anna/data/admin.properties""", first);
        assertFalse(banner(new Administrator(DATA, SettingsFiles.HERE, false)).contains("login"));
        assertFalse(banner(new Administrator(DATA, SettingsFiles.NEW, true)).contains("every user may do everything"));
    }

    /// Its data directory has no files for clients.
    @Test
    void anotherNodeNamesTheNodeThatHasTheFiles() {
        var elsewhere = new Administrator(DATA, SettingsFiles.ELSEWHERE, false);
        assertEquals("""
                millrace 0.1.0 is ready for Kafka clients at 10.0.0.1:9092, after 1.00 s
                  data  /home/anna/data
                  nodes 127.0.0.1:9093
                  login clients need a user. Copy admin.properties for the administrator from the data directory of the
                        node that has started the cluster
                  try   millrace user create NAME --command-config admin.properties
                        millrace produce greetings hello --command-config admin.properties
                        millrace consume greetings --command-config admin.properties""", banner(elsewhere));
    }

    /// No other node has them either.
    @Test
    void theNodeThatShouldHaveTheFilesSaysThatTheyAreMissing() {
        var missing = banner(new Administrator(DATA, SettingsFiles.MISSING, false));
        assertTrue(missing.contains("There is no admin.properties"), missing);
        assertTrue(missing.contains("docs/operate/security.md"), missing);
        assertTrue(missing.contains("--command-config admin.properties"), missing);
    }

    private static String banner(Administrator administrator) {
        return new StartupBanner(
                        "0.1.0",
                        List.of("10.0.0.1:9092"),
                        "10.0.0.1:9092",
                        Optional.of(administrator),
                        "127.0.0.1:9093",
                        "",
                        DATA,
                        "",
                        true)
                .format("millrace", 1_000);
    }
}
