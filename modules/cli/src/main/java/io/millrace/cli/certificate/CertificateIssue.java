package io.millrace.cli.certificate;

import static io.millrace.model.NameText.shellWord;

import io.millrace.certificate.CertificateSubject;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cert issue NAME`: issues a certificate to a client or a server.
@Command(
        name = "issue",
        description = "Issue a certificate to a client, or with --host to a server. Writes it with its private key.",
        footer = {
            "",
            "Example: millrace cert issue billing --out billing.pem",
            "JSON: {\"file\",\"subject\",\"hosts\":[],\"expires\"}"
        })
final class CertificateIssue extends CliCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the client: its user is then User:CN=NAME.")
    private String name = "";

    @Option(names = "--host", paramLabel = "HOST", description = "Host name or address of a server. May be repeated.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--out", paramLabel = "FILE", description = "Where to write it. Default: NAME.pem.")
    private @Nullable Path out;

    @Mixin
    private final Issuer issuer = new Issuer();

    @Override
    public int run() throws CommandException {
        var file = out == null ? Path.of(name + ".pem") : out;
        if (Files.exists(file))
            throw CommandException.failed(
                    file + " exists", "renew its certificate with: millrace cert renew " + shellWord(file.toString()));
        var subject = hosts.isEmpty() ? CertificateSubject.client(name) : CertificateSubject.server(name, hosts);
        return issuer.issue(subject, file, this);
    }
}
