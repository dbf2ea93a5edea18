package io.millrace.cli.certificate;

import picocli.CommandLine.Command;

/// The command group `millrace cert`.
@Command(
        name = "cert",
        description = "Issue and renew certificates for TLS, on the machine of a node.",
        subcommands = {CertificateIssue.class, CertificateRenew.class, CertificateCa.class})
public final class CertificateCommands {}
