package io.millrace.cli.certificate;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.cluster.JoinToken;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cert ca`: derives the certificate that clients trust, where there is no data directory with `ca.pem`.
@Command(
        name = "ca",
        description = "Print the CA certificate of the cluster whose token is in MILLRACE_TOKEN.",
        footer = {"", "JSON: {\"certificate\"}"})
final class CertificateCa extends CliCommand {

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Override
    public int run() throws CommandException {
        var text = context().environment().getOrDefault("MILLRACE_TOKEN", "");
        var token = JoinToken.parse(text.strip())
                .orElseThrow(() -> CommandException.usage(
                        "set MILLRACE_TOKEN to the cluster's join token, or to its 64 hexadecimal digits"));
        var pem = CertifiedKey.toPem(CertificateAuthority.ofCluster(token).certificate());
        if (json) print(Json.object("certificate", pem));
        else printDocument(pem);
        return ExitCode.OK;
    }
}
