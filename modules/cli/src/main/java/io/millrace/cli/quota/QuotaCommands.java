package io.millrace.cli.quota;

import picocli.CommandLine.Command;

/// The command group `millrace quota`.
@Command(
        name = "quota",
        description = "Limit how much users, client ids, IP addresses and topics may use.",
        subcommands = {QuotaList.class, QuotaSet.class, QuotaRemove.class})
public final class QuotaCommands {}
