package io.millrace.cli.txn;

import picocli.CommandLine.Command;

/// The command group `millrace txn`.
@Command(
        name = "txn",
        description = "Inspect transactions, and end those that block consumers.",
        subcommands = {
            TxnList.class,
            TxnDescribe.class,
            TxnProducers.class,
            TxnHanging.class,
            TxnAbort.class,
            TxnFence.class
        })
public final class TxnCommands {}
