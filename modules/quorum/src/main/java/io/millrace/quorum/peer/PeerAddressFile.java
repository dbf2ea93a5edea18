package io.millrace.quorum.peer;

import io.millrace.disk.EditableFile;
import io.millrace.disk.local.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the addresses of the other nodes, so that this node can reach them after a restart. Writes run on
/// virtual threads, one after the other, each with the latest text.
public final class PeerAddressFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerAddressFile.class);

    private final Path file;
    private final PeerAddresses addresses;
    private volatile String latestText = "";

    /// Guarded by this object's lock, as is the file.
    private String writtenText = "";

    /// Guarded by this object's lock.
    private boolean isClosed;

    private PeerAddressFile(Path file, int self, String text) {
        this.file = file;
        this.addresses = new PeerAddresses(self, text, this::save);
    }

    /// Loads the addresses, and stores every later change in the same file.
    ///
    /// @param file need not exist
    /// @param self this node
    /// @throws IOException when the file exists and cannot be read
    public static PeerAddressFile open(Path file, int self) throws IOException {
        var text = Files.exists(file) ? Files.readString(file) : "";
        try {
            return new PeerAddressFile(file, self, text);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " has " + e.getMessage(), e);
        }
    }

    /// The addresses whose changes are stored.
    public PeerAddresses addresses() {
        return addresses;
    }

    /// Writes the last change. Later changes are not stored: another node may own the directory by then.
    @Override
    public synchronized void close() {
        write();
        isClosed = true;
    }

    /// Restores the file from its backup if it is damaged. An address that was corrected by hand stays, however
    /// small the change is.
    public static void repair(Path file) throws IOException {
        var disk = new LocalDisk();
        if (!EditableFile.isEdited(disk, file) || !isValid(Files.readAllBytes(file)))
            EditableFile.at(disk, file, PeerAddressFile::isValid).repair();
    }

    private static boolean isValid(byte[] content) {
        try {
            var text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
            return !new PeerAddresses(-1, text, _ -> {}).others().isEmpty();
        } catch (CharacterCodingException | IllegalArgumentException e) {
            LOG.debug("the stored addresses are malformed", e);
            return false;
        }
    }

    private void save(String text) {
        latestText = text;
        Thread.ofVirtual().name("peer-addresses").start(this::write);
    }

    private synchronized void write() {
        var text = latestText;
        if (isClosed || text.equals(writtenText)) return;
        try {
            EditableFile.replace(new LocalDisk(), file, text);
            writtenText = text;
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}; if the addresses of all other nodes change while this node is down, correct the file by hand",
                    file,
                    e);
        }
    }
}
