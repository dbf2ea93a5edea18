package io.millrace.cli.certificate;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.certificate.SecretFile;
import io.millrace.cli.cluster.NodeDataDir;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/// The options of commands that issue certificates, and the authority of the cluster, which issues them. It
/// follows from the cluster's key, which is in the data directory of each node.
final class Issuer {

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of a node of the cluster. Default: ./data.")
    private Path data = Path.of("data");

    @Option(names = "--days", paramLabel = "N", description = "For how long the certificate is valid. Default: 365.")
    private int days = 365;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    /// Two while the token is being replaced. Then the last issues certificates, so that they stay valid.
    private List<CertificateAuthority> authorities() throws CommandException {
        var tokens = NodeDataDir.readTokens(data);
        if (tokens.isEmpty())
            throw CommandException.notFound(
                    data.toAbsolutePath().normalize() + " is not the data directory of a node",
                    "name the data directory of a node: --data DIR");
        return tokens.stream().map(CertificateAuthority::ofCluster).toList();
    }

    /// Replaces a certificate of this cluster and its key. The same users can read the file.
    int renew(Path file, CliCommand command) throws CommandException {
        var existing = CertifiedKey.parse(read(file)).chain();
        if (authorities().stream().noneMatch(authority -> authority.hasKeyOf(existing.getLast())))
            throw CommandException.failed(
                    "the cluster has not issued %s, and who trusts its issuer would refuse a new one".formatted(file),
                    "renew it where it was issued; if that was another cluster, name a data directory of it: "
                            + "--data DIR. If the token was replaced since, use millrace cert issue");
        return issue(CertificateSubject.of(existing.getFirst()), file, command);
    }

    /// Issues a certificate and writes it with its key to a file. Only its owner can read a new file.
    int issue(CertificateSubject subject, Path file, CliCommand command) throws CommandException {
        if (days < 1) throw CommandException.usage("--days must be at least 1");
        var issued = authorities().getLast().issue(subject, Instant.now(), Duration.ofDays(days));
        try {
            SecretFile.replace(file, issued.toPem());
        } catch (IOException e) {
            throw CommandException.failed("%s cannot be written: %s".formatted(file, e), null, e);
        }
        var expiry = issued.certificate().getNotAfter().toInstant();
        if (json)
            command.out()
                    .println(Json.toJson(Json.object(
                            "file", file.toString(),
                            "subject", subject.name().getName(),
                            "hosts", subject.hosts(),
                            "expires", expiry.toString())));
        else
            command.out()
                    .println("%s: certificate of %s until %s"
                            .formatted(file, subject.name().getName(), expiry));
        return ExitCode.OK;
    }

    static String read(Path file) throws CommandException {
        try {
            return UserText.decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }
}
