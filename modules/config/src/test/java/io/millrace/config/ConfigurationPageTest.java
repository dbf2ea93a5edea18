package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/configuration.md` from the keys. If it is out of date, `mvn -pl :config -am test
/// -Dmillrace.docs.write=true` rewrites it.
@Tag("checks")
class ConfigurationPageTest {

    private static final Path PAGE = Path.of("..", "..", "docs", "reference", "configuration.md");

    @Test
    void thePageIsUpToDate() throws IOException {
        var now = page();
        if (Boolean.getBoolean("millrace.docs.write")) Files.writeString(PAGE, now);
        var there = Files.exists(PAGE) ? Files.readString(PAGE) : "";
        assertEquals(
                now,
                there,
                "docs/reference/configuration.md is out of date; run: mvn -pl :config -am test -Dmillrace.docs.write=true");
    }

    @Test
    void everyServerAndTopicSettingIsDocumented() {
        for (var of : List.of(SettingRegistry.Scope.SERVER, SettingRegistry.Scope.TOPIC))
            for (var key : KafkaDefinitions.ours(of)) assertFalse(key.doc().isBlank(), key.name());
    }

    private static String page() {
        var page = new StringBuilder("""
                # Settings

                Generated from the code by `mvn -pl :config -am test -Dmillrace.docs.write=true`.

                A server is configured by property files (`--config FILE`), `--set NAME=VALUE` and flags; later ones in
                this list override earlier ones. Names are Kafka's where Kafka has the same setting. All other names of
                Kafka 4.4 are accepted without effect and logged at startup; unknown names are rejected. Settings of
                topics and groups, and [some of the server](#changes-at-run-time), can be changed at run time through
                Kafka's admin API.

                A time or a size can have a unit, as in `retention.ms=7d` or `segment.bytes=512MiB`: in a node's settings,
                on the command line, in cluster files, over HTTP and in the console. Kafka's own tools and clients take
                only numbers, and every tool shows numbers.

                | Value | Units | Without a unit |
                |---|---|---|
                | time | `ms`, `s`, `m` (minutes), `h`, `d`, `w`; combined as in `1h30m` | as the name says, such as `.ms` or `.hours` |
                | size | `KiB`, `MiB`, `GiB`, `TiB`, as in `1.5GiB`; `KB`, `MB`, `GB` and `TB` mean the same | bytes |

                A number without a unit is refused if it would delete records and was probably meant in another unit.
                `7ms` or `10B` says that it is meant. A node's startup settings and Kafka's protocol take every valid number.

                | Setting, also as a default of the cluster | Refused without a unit |
                |---|---|
                | `delivery.ttl.ms`, `delete.retention.ms`, `min.compaction.lag.ms`; `ttl_ms` over HTTP | 1 to 999, and numbers that look like seconds, such as 3600 and 604800 |
                | `retention.ms`; `keep_dead_ms` over HTTP | the same; 0; below a minute, all but whole seconds |
                | `retention.bytes` | below 1 MiB |
                | `--keep-dead` and `dlq purge --older-than`, which count seconds | below 1000 |
                | `--ttl`, which counts seconds | 1 to 9 |

                Values can come from elsewhere, with Kafka's config providers for environment variables, files and
                directories. A reference that cannot be replaced is an error:

                    config.providers=env
                    config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
                    broker.rack=${env:ZONE}

                If a default or an allowed range differs from Kafka's, the reason is in brackets. For a default, Kafka's
                value comes first.

                """);
        Predicate<ConfigKey<?>> defaultsOfTopics = TopicDefaults.ALL::contains;
        table(
                page,
                "Server settings",
                SettingRegistry.Scope.SERVER,
                defaultsOfTopics.negate().and(key -> key.documentation().hasEffect()));
        page.append("""
                `node.id` overrides `broker.id`, and `log.dirs` overrides `log.dir`. If other machines can reach a
                listener without TLS or access control, the server starts only with `insecure.ok=true` (`--insecure`).
                For `http.listen` alone, `http.insecure.ok=true` is enough.

                """);
        page.append("""
                ## Changes at run time

                `millrace config set NAME=VALUE --broker ID`, or `--broker default`, changes these without a restart: %s.

                Other nodes must know the following, so they have no effect in the startup configuration: %s.

                """.formatted(
                serverSettings(SettingRegistry::isDynamic),
                serverSettings(name -> SettingRegistry.findForServer(name) instanceof SettingRegistry.Accepted)));
        table(
                page,
                "Server-wide defaults of topic settings",
                SettingRegistry.Scope.SERVER,
                defaultsOfTopics.and(key -> key.documentation().hasEffect()));
        table(
                page,
                "Topic settings",
                SettingRegistry.Scope.TOPIC,
                key -> key.documentation().hasEffect());
        table(page, "Settings of a client metrics subscription", SettingRegistry.Scope.CLIENT_METRICS, _ -> true);
        table(
                page,
                "Group settings",
                SettingRegistry.Scope.GROUP,
                key -> key.documentation().hasEffect());
        page.append("""
                A value outside the range of the server, such as `group.consumer.min.session.timeout.ms` to
                `group.consumer.max.session.timeout.ms`, is rejected. This also applies to share and streams groups.

                ## Settings without effect in this release

                """);
        kept(page, "Server", SettingRegistry.Scope.SERVER);
        kept(page, "Topic", SettingRegistry.Scope.TOPIC);
        kept(page, "Group", SettingRegistry.Scope.GROUP);
        return page.toString();
    }

    private static void table(
            StringBuilder page, String title, SettingRegistry.Scope of, Predicate<ConfigKey<?>> which) {
        page.append("## %s\n\n| Name | Type | Default | Allowed | Meaning |\n|---|---|---|---|---|\n".formatted(title));
        KafkaDefinitions.ours(of).stream()
                .filter(which)
                .forEach(key -> page.append("| `%s` | %s | %s | %s | %s |\n"
                        .formatted(
                                key.name(),
                                key.type().name().toLowerCase(java.util.Locale.ROOT),
                                defaultOf(of, key),
                                allowedBy(of, key),
                                key.doc())));
        page.append('\n');
    }

    private static void kept(StringBuilder page, String title, SettingRegistry.Scope of) {
        var names = KafkaDefinitions.ours(of).stream()
                .filter(key -> !key.documentation().hasEffect())
                .map(key -> "`" + key.name() + "`")
                .toList();
        page.append(title).append(": ").append(String.join(", ", names)).append(".\n\n");
    }

    private static String defaultOf(SettingRegistry.Scope of, ConfigKey<?> key) {
        var about = key.documentation();
        var ours = about.derivation().isEmpty() ? shown(key.defaultText()) : about.derivation();
        return hasKafkasDefault(of, key)
                ? ours
                : "%s [%s: %s]".formatted(ours, shown(kafkasDefault(of, key)), about.differenceFromKafka());
    }

    /// If the default is Kafka's, the reason explains the range.
    private static String allowedBy(SettingRegistry.Scope of, ConfigKey<?> key) {
        var reason = key.documentation().differenceFromKafka();
        return reason.isEmpty() || !hasKafkasDefault(of, key) ? key.range() : "%s [%s]".formatted(key.range(), reason);
    }

    /// Where a default can be set in several units, Kafka has it under one of them only: that is no difference. A
    /// derived default counts as Kafka's if no reason is given.
    private static boolean hasKafkasDefault(SettingRegistry.Scope of, ConfigKey<?> key) {
        if (!key.documentation().derivation().isEmpty())
            return key.documentation().differenceFromKafka().isEmpty();
        var kafkas = kafkasDefault(of, key);
        boolean inOtherUnit = TopicDefaults.ALL.contains(key)
                && (kafkas.isEmpty() || key.defaultText().isEmpty());
        return inOtherUnit || kafkas.equals(key.defaultText());
    }

    private static String kafkasDefault(SettingRegistry.Scope of, ConfigKey<?> key) {
        var kafka = KafkaDefinitions.of(of).get(key.name());
        return kafka == null ? key.defaultText() : KafkaDefinitions.defaultText(kafka);
    }

    private static String shown(String text) {
        if (text.isEmpty()) return "none";
        boolean unlimited = List.of(Long.toString(Long.MAX_VALUE), Integer.toString(Integer.MAX_VALUE))
                .contains(text);
        if (unlimited) return "no limit";
        return "`" + text + "`";
    }

    private static String serverSettings(Predicate<String> isListed) {
        return ServerSettings.ALL.stream()
                .filter(key -> key.documentation().hasEffect() && isListed.test(key.name()))
                .map(key -> "`" + key.name() + "`")
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
