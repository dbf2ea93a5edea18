package io.millrace.node.sso;

import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A single sign-on that admits nobody while the node has no access control. The node itself starts, because access
/// control is turned on in a running cluster.
public final class GuardedSignOn implements SingleSignOn {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedSignOn.class);

    private static final String REASON = "single sign-on is off, because the cluster has no access control: "
            + "everybody whom the identity provider admits could do everything";
    private static final String ADVICE = "an administrator turns it on with: millrace acl enable";

    private final SingleSignOn login;
    private final BooleanSupplier hasAccessControl;

    /// @param hasAccessControl is called on any thread
    public GuardedSignOn(SingleSignOn login, BooleanSupplier hasAccessControl) {
        this.login = login;
        this.hasAccessControl = hasAccessControl;
        if (!hasAccessControl.getAsBoolean()) LOG.warn("{}; {}", REASON, ADVICE);
    }

    @Override
    public Attempt start() throws Problem, InterruptedException {
        requireAccessControl();
        return login.start();
    }

    @Override
    public Session finish(String ticket, String query) throws Problem, InterruptedException {
        requireAccessControl();
        return login.finish(ticket, query);
    }

    @Override
    public Session renew(String ticket) throws Problem, InterruptedException {
        requireAccessControl();
        return login.renew(ticket);
    }

    @Override
    public Logout logout(String ticket) throws Problem, InterruptedException {
        return login.logout(ticket);
    }

    private void requireAccessControl() throws Problem {
        if (!hasAccessControl.getAsBoolean()) throw Problem.of(401, "no access control", REASON, ADVICE);
    }
}
