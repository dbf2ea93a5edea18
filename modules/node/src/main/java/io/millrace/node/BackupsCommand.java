package io.millrace.node;

import io.millrace.client.storage.BackupTable;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.json.Json;
import io.millrace.model.Result;
import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.restore.BackupSource;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.tiering.backup.StoredBackups;
import java.util.List;

/// `millrace storage backups --object-store URL`: lists the backups without a cluster. It is part of the node, because
/// it opens the store as a node does, with the same options and settings.
public final class BackupsCommand {

    private static final String JSON = "--json";

    private BackupsCommand() {}

    /// @param args `storage backups`, and the options
    public static void main(String[] args) throws InterruptedException {
        int exitCode = 0;
        try {
            StderrLogProvider.install();
            run(List.of(args).subList(2, args.length));
        } catch (StartupException e) {
            System.err.println("millrace storage backups: " + e.getMessage());
            exitCode = e.isUsage() ? 2 : 1;
        }
        StderrLogProvider.flush();
        System.exit(exitCode);
    }

    private static void run(List<String> arguments) throws StartupException, InterruptedException {
        var options = arguments.stream().filter(word -> !word.equals(JSON)).toList();
        var settings = StartOptions.parse(options).settings().values();
        if (ObjectStoreSettings.url(settings).isEmpty()) throw StartupException.usage("--object-store needs a URL");
        var clock = new SystemClock();
        try (var source = BackupSource.open(settings, clock, Thread::sleep)) {
            var table = switch (source.contents()) {
                case Result.Success<StoredBackups.Contents>(var contents) -> new BackupTable(contents.describe());
                case Result.Failed<StoredBackups.Contents>(var failure) -> throw StartupException.of(failure.message());
            };
            if (arguments.contains(JSON)) System.out.println(Json.toJson(table.tree()));
            else table.lines(clock.wallMs()).forEach(System.out::println);
        }
    }
}
