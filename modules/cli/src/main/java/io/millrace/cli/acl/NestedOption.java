package io.millrace.cli.acl;

import io.millrace.client.RequestSender;
import io.millrace.client.security.Acls;
import io.millrace.client.security.TenantRights;
import java.io.IOException;
import picocli.CommandLine.Option;

/// The option `--nested` of the commands that give a tenant its prefix.
public final class NestedOption {

    @Option(names = "--nested", description = "Accept that the prefix covers another tenant's, or lies within it.")
    private boolean isSet;

    /// Throws if the prefix overlaps that of another tenant, unless the option is given.
    public void check(RequestSender kafka, String user, String prefix) throws IOException, InterruptedException {
        if (!isSet) TenantRights.requireApart(user, prefix, Acls.readIfEnabled(kafka), "add --nested");
    }
}
