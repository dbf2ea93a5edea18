package io.millrace.node.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.http.rest.route.Problem;
import io.millrace.http.sso.SingleSignOn;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class GuardedSignOnTest {

    /// Admits everybody, under the name that the ticket has.
    private record Provider() implements SingleSignOn {

        @Override
        public Attempt start() {
            return new Attempt(URI.create("http://localhost/"), "");
        }

        @Override
        public Session finish(String ticket, String query) {
            return renew(ticket);
        }

        @Override
        public Session renew(String ticket) {
            return new Session(ticket, "", ticket);
        }

        @Override
        public Logout logout(String ticket) {
            return new Logout(start().url(), true);
        }
    }

    private boolean hasAccessControl;
    private final SingleSignOn login = new GuardedSignOn(new Provider(), () -> hasAccessControl, "admin"::equals);

    @Test
    void nobodyLogsInUntilThereIsAccessControl() throws Exception {
        for (var step : List.<Executable>of(login::start, () -> login.finish("ann", ""), () -> login.renew("ann")))
            assertTrue(assertThrows(Problem.class, step).toString().contains("no access control"));

        hasAccessControl = true;
        assertEquals("ann", login.finish("ann", "").user());
    }

    @Test
    void theNameOfAStoredUserIsRefused() {
        hasAccessControl = true;
        var problem = assertThrows(Problem.class, () -> login.finish("admin", ""));
        assertTrue(problem.toString().contains("belongs to a user of the cluster"), problem.toString());
    }
}
