package io.millrace.cli.query;

import picocli.CommandLine.Option;

/// The option that confirms a change after which nobody can change users and ACLs any more. Without it, the
/// cluster refuses such a change.
public final class LastAdministratorOption {

    @Option(names = "--last-administrator", description = "Do it even if nobody can change users and ACLs afterwards.")
    private boolean isConfirmed;

    public boolean isConfirmed() {
        return isConfirmed;
    }
}
