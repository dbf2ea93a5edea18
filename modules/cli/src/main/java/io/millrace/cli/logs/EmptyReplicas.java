package io.millrace.cli.logs;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.model.StoredReplicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.function.Predicate;

/// Tells replicas that have no files yet from names that do not exist, and from replicas that have lost their files.
final class EmptyReplicas {

    private EmptyReplicas() {}

    /// Whether `data` is a data directory with an empty replica of such a name.
    ///
    /// @param names accepts only names that have no log files there
    /// @throws CommandException if such a replica may have had records, or if that is unknown
    static boolean exist(Path data, Predicate<String> names) throws CommandException {
        if (!Files.isRegularFile(data.resolve("meta.properties"))) return false;
        var replicas = ServiceLoader.load(StoredReplicas.class).findFirst().orElseThrow();
        try {
            if (replicas.namesIn(data.toString()).stream().noneMatch(names)) return false;
            if (!new CheckpointedOffsets(data).mayHaveRecords(names)) return true;
        } catch (IOException e) {
            var message = "found no log files, and cannot tell whether %s should have any: %s"
                    .formatted(data, e.getMessage());
            throw new CommandException(ExitCode.NOT_FOUND, message, "run this as the user of the node", e);
        }
        throw CommandException.notFound(
                "found no log files, but the checkpoints in %s show records, or are damaged".formatted(data),
                "the files may be lost: see docs/operate/failures.md");
    }
}
