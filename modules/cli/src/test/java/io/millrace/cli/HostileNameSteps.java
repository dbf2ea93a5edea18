package io.millrace.cli;

import io.millrace.json.Json;
import io.millrace.model.NameText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Runs all commands with a name that could control a terminal or a shell, and finds what is
/// wrong with their output.
public final class HostileNameSteps {

    private static final String MARK = "EVIL";

    /// Each has [#MARK] at its beginning, and the first has `FORGED` at the beginning of its second line.
    public static final List<String> NAMES = List.of(
            MARK + "\033[2J\233" + (char) 0x202e + "\t\007\r\nFORGED",
            MARK + " 'a\" $(echo b) `echo c`; %s \\",
            "-" + MARK);

    /// What runs for each name, in this order, as text and with `--json`. Every command needs a line. A command after
    /// `+` must succeed, and print the name.
    ///
    /// - `$N` is the name. It is that of a consumer group, of its member's client id and of an open transaction.
    ///   `$N.idle` is a group without members, and `$N.shared` a share group.
    /// - `$T` is a topic, and `$D` a dead-letter topic. Their records have the name as key, value and headers.
    /// - `$F` is a directory with the files of [#writeFiles].
    private static final String COMMANDS = """
            + group list
            + group describe -- $N
            + status
            + why -- $N
            why $T
            + client list --all
            client list --user=$N --topic=$N
            + group remove-members --all --dry-run -- $N
            group remove-members -- $N
            group remove-members -- $N other
            group reset-offsets --topic $T --to earliest --execute -- $N
            group delete-offsets --topic $T --yes -- $N
            group delete --yes -- $N
            + group reset-offsets --topic $T --to latest -- $N.idle
            + group reset-offsets --topic $T --to latest --execute -- $N.idle
            + group reset-offsets --undo --execute -- $N.idle
            group delete-offsets --topic=$N -- $N.idle
            + group delete --dry-run -- $N.idle
            group describe -- $N.missing

            + txn list
            + txn describe -- $N
            txn producers $T
            txn hanging --topic=$N
            txn abort --yes $T

            + group describe -- $N.shared
            queue list
            queue describe -- $N.shared
            queue create -- $N
            queue create --topic $T -- $N
            queue alter --retries 2 -- $N.shared
            queue redrive --dry-run -- $N.shared
            queue pause -- $N.shared
            queue describe -- $N.shared
            queue list
            queue resume -- $N.shared
            queue purge --dry-run -- $N.shared
            queue delete --dry-run -- $N.shared
            + dlq list $D
            + dlq show $D 0:0
            dlq show -- $N 0:0
            dlq redrive --dry-run $D
            dlq purge --older-than 1d --dry-run -- $N

            produce --key=$N --delay 1h $T $T
            produce -- $N a
            consume --max 1 --from=$N $T
            consume --group=$N --from 3 $T
            consume --share-group=$N --from earliest $T
            consume --group=$N.shared --max 1 $T
            consume --exec true -- $N

            topic list
            topic describe $T
            topic describe -- $N
            topic create --dry-run -- $N
            topic count -- $N
            topic alter --partitions 2 --keep-order --dry-run $T
            topic alter --config=retention.consumers=$N --dry-run $T
            topic elect-leaders -- $N
            topic recover-partition -- $N 0
            topic delete-records --before latest --dry-run $T
            topic cancel-delayed --key=$N.missing $T
            topic delayed count -- $N
            + topic delayed list $T
            topic delayed purge -- $N
            + topic delete --dry-run $T
            topic delete -- $N
            topic restore -- $N
            topic view create --from $T --where=$N -- $N
            topic view list
            topic view describe -- $N
            topic view delete -- $N

            schema register -- $N $F/schema.avsc
            schema list
            schema show -- $N
            schema check -- $N $F/schema.avsc
            schema compatibility -- $N
            schema delete -- $N

            user create --password-file $F/password -- $N
            user password --password-file $F/password -- $N
            + acl allow --group=$N ann consumer topic $T
            acl allow -- $N read topic $T
            acl deny -- $N delete group $N
            + acl list
            acl enable --dry-run
            acl check -- $N read group $N
            user list
            user delete --dry-run -- $N
            acl remove -- $N alter group $N
            + quota set producer_byte_rate=1000000 --client-id=$N
            quota set producer_byte_rate=1000000 --user=$N
            + quota list
            quota remove --user=$N
            + quota remove --client-id=$N

            + config set share.record.lock.duration.ms=20000 --group=$N.shared
            + config set share.record.lock.duration.ms=20000 --group=$N.shared --dry-run
            config list --group=$N.shared
            config get --broker default -- $N
            config unset share.record.lock.duration.ms --group=$N.shared
            config import $F/server.properties --out $F/$N.properties
            apply -f $F/cluster.yaml --dry-run
            export --owner=$N

            link create --from amqp://127.0.0.1:1 --drain=$N --dry-run -- $N
            link list
            link alter --rate 1MB -- $N
            link status -- $N
            link pause -- $N
            link resume -- $N
            link delete -- $N
            link forward -- $N
            link promote -- $N
            link failover -- $N
            link reverse --from 127.0.0.1:1 -- $N
            link check -- $N
            link verify -- $N
            link unfence --dry-run -- $N
            rabbitmq import --dry-run $F/rabbit.json
            rabbitmq compare -- $N $T

            cluster describe
            cluster quorum
            cluster wait
            cluster balance
            cluster invite --data=$N
            cluster upgrade --dry-run
            node list
            node cordon -- $N
            node uncordon -- $N
            node drain -- $N
            node replace -- $N $N
            node remove -- $N
            node locate -- $N
            node pre-stop --timeout=$N
            + txn fence --yes -- $N
            storage status -- $N
            storage flush
            storage backups
            storage verify -- $N
            storage discard --dry-run
            log dump -- $N
            log verify -- $N
            cert issue --data $F -- $N
            cert renew -- $N
            cert ca
            plan --rate=$N
            completion -- $N
            version
            """;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\n]]");
    private static final Pattern FORGED_LINE = Pattern.compile("(?m)^\\s*(would )?FORGED");

    /// A suggested command with the rest of its line. A line that begins with the program is an error message.
    private static final Pattern SUGGESTION = Pattern.compile("(?<=[ `'])millrace [a-z].*");

    private static final Pattern QUOTED = Pattern.compile("(?<=[ =])('[^']*'|\\\\')+");
    private static final Pattern END_OF_COMMAND = Pattern.compile("[;`]|  \\(");

    private HostileNameSteps() {}

    /// Returns the problems, each with its command and output.
    ///
    /// @param values of `$N`, `$T` and `$D`
    /// @param files  an empty directory
    public static List<String> run(String bootstrap, Map<String, String> values, Path files) throws IOException {
        writeFiles(files, Objects.requireNonNull(values.get("$N")));
        var problems = new ArrayList<String>();
        for (var line : lines()) {
            boolean mustShowName = line.startsWith("+");
            var words = new ArrayList<>(List.of(line.replace("+ ", "").split(" ", -1)));
            words.replaceAll(word -> word.replace("$F", files.toString()));
            values.forEach((variable, value) -> words.replaceAll(word -> word.replace(variable, value)));
            var text = CliRun.at(bootstrap, new byte[0], words.toArray(String[]::new));
            words.add(words.contains("--") ? words.indexOf("--") : words.size(), "--json");
            var json = CliRun.at(bootstrap, new byte[0], words.toArray(String[]::new));

            var shown = text.out() + text.err();
            var found = problemsIn(shown + json.err());
            if (UNPRINTABLE.matcher(json.out()).find()) found.add("has a control character in JSON");
            // why fails as soon as it finds a cause, and the open transaction becomes one after 10 seconds
            boolean hasFailed = text.exitCode() != 0 && !(line.startsWith("+ why") && shown.contains("transaction"));
            if (mustShowName && (hasFailed || !shown.contains(MARK))) found.add("does not show the name");
            if (shown.contains("unknown option") || shown.contains("unknown command")) found.add("is not valid");
            if (!found.isEmpty()) problems.add(line + " " + found + ": " + NameText.printable(shown));
        }
        return problems;
    }

    static List<String> problemsIn(String output) {
        var problems = new ArrayList<String>();
        if (UNPRINTABLE.matcher(output).find()) problems.add("has a control character");
        if (FORGED_LINE.matcher(output).find()) problems.add("has a line that the name begins");
        if (SUGGESTION.matcher(output).results().anyMatch(suggestion -> isUnsafe(suggestion.group())))
            problems.add("suggests a command that would not get the name");
        return problems;
    }

    private static boolean isUnsafe(String suggestion) {
        var unquoted = END_OF_COMMAND.split(QUOTED.matcher(suggestion).replaceAll(""), 2)[0];
        return unquoted.replace("/-" + MARK, "").contains(MARK)
                || suggestion.contains("'-" + MARK)
                || suggestion.contains("'" + MARK + "\\u");
    }

    static List<String> lines() {
        return COMMANDS.lines().filter(line -> !line.isEmpty()).toList();
    }

    private static void writeFiles(Path directory, String name) throws IOException {
        Files.writeString(directory.resolve("password"), "a long enough password");
        Files.writeString(directory.resolve("schema.avsc"), "\"string\"");
        Files.writeString(directory.resolve("server.properties"), "broker.rack=" + name.replace("\r\n", "\\n") + "\n");
        var named = List.of(Json.object("name", name, "vhost", "/", "durable", true));
        Files.writeString(directory.resolve("rabbit.json"), Json.toJson(Json.object("queues", named)));
        var cluster = Json.toJson(Json.object("queues", List.of(Json.object("name", name))));
        Files.writeString(directory.resolve("cluster.yaml"), NameText.printable(cluster));
    }
}
