package io.millrace.cli.certificate;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace cert renew FILE`: replaces a certificate by a new one for the same names.
@Command(
        name = "renew",
        description = "Replace a certificate and its key by new ones for the same names. A node notices it by itself.",
        footer = {"", "JSON: {\"file\",\"subject\",\"hosts\":[],\"expires\"}"})
final class CertificateRenew extends CliCommand {

    @Parameters(paramLabel = "FILE", description = "A file that `millrace cert issue` has written.")
    private Path file = Path.of("");

    @Mixin
    private final Issuer issuer = new Issuer();

    @Override
    public int run() throws CommandException {
        try {
            return issuer.renew(file, this);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("%s %s".formatted(file, e.getMessage()));
        }
    }
}
