package io.millrace.link.connection.kerberos;

import com.sun.security.auth.module.Krb5LoginModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/// Gets ticket-granting tickets with a keytab in memory, from the KDC that the node's `krb5.conf` names. One thread
/// at a time.
///
/// The JDK takes keys only from a file. So a temporary file, which only its owner may read, exists during a login.
public final class KeytabLogin {

    private final String principal;
    private final byte[] keytab;

    /// The JDK remembers each name of a keytab for ever, so logins use the same name while it is free.
    private @Nullable Path lastFile;

    public KeytabLogin(String principal, byte[] keytab) {
        this.principal = principal;
        this.keytab = keytab.clone();
    }

    /// A subject with a new ticket, and without the keys.
    public Subject logIn() throws IOException {
        var file = createFile();
        try {
            Files.write(file, keytab);
            return logIn(file);
        } catch (LoginException | IllegalArgumentException e) {
            throw new IOException(
                    "%s got no Kerberos ticket (%s); check the keytab, and the realm in krb5.conf of the nodes"
                            .formatted(principal, e.getMessage()),
                    e);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private Subject logIn(Path file) throws LoginException {
        var subject = new Subject();
        var module = new Krb5LoginModule();
        // No option of the link is passed on: it could name the node's own keytab or ticket cache.
        var options = Map.of(
                "principal", principal, "keyTab", file.toString(), "useKeyTab", "true", "refreshKrb5Config", "true");
        module.initialize(
                subject,
                _ -> {
                    throw new IOException("the keytab has no usable key of it"); // the module asks for a password then
                },
                Map.of(),
                options);
        module.login();
        module.commit();
        return subject;
    }

    private Path createFile() throws IOException {
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try {
            lastFile = lastFile == null || Files.exists(lastFile, LinkOption.NOFOLLOW_LINKS)
                    ? Files.createTempFile("millrace-link-", ".keytab", ownerOnly)
                    : Files.createFile(lastFile, ownerOnly);
            return lastFile;
        } catch (IOException e) {
            throw new IOException("Kerberos needs a writable java.io.tmpdir on the nodes: " + e, e);
        }
    }
}
