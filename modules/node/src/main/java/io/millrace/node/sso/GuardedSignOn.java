package io.millrace.node.sso;

import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.request.login.LoggedInUser;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A single sign-on that admits nobody while the node has no access control. The node itself starts, because access
/// control is turned on in a running cluster. It also tells a user whose name is taken why the session would not work.
public final class GuardedSignOn implements SingleSignOn {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedSignOn.class);

    private static final String REASON = "single sign-on is off, because the cluster has no access control: "
            + "everybody whom the identity provider admits could do everything";
    private static final String ADVICE = "an administrator turns it on with: millrace acl enable";

    private final SingleSignOn login;
    private final BooleanSupplier hasAccessControl;
    private final Predicate<String> isOwnName;

    /// @param hasAccessControl is called on any thread
    /// @param isOwnName        whether a name is that of a user of the cluster; likewise
    public GuardedSignOn(SingleSignOn login, BooleanSupplier hasAccessControl, Predicate<String> isOwnName) {
        this.isOwnName = isOwnName;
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
        return withFreeName(login.finish(ticket, query));
    }

    @Override
    public Session renew(String ticket) throws Problem, InterruptedException {
        requireAccessControl();
        return withFreeName(login.renew(ticket));
    }

    @Override
    public Logout logout(String ticket) throws Problem, InterruptedException {
        return login.logout(ticket);
    }

    private Session withFreeName(Session session) throws Problem {
        if (isOwnName.test(session.user()))
            throw Problem.of(
                    401,
                    "name in use",
                    LoggedInUser.nameConflict(session.user()),
                    "log in with that user's password, or ask an administrator");
        return session;
    }

    private void requireAccessControl() throws Problem {
        if (!hasAccessControl.getAsBoolean()) throw Problem.of(401, "no access control", REASON, ADVICE);
    }
}
