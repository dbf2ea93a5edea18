package io.millrace.log;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// A disk on which some files and directories cannot be opened for a while, as without permission or with too many
/// open files. Those that are open can be used.
final class RefusingDisk extends ForwardingDisk {

    /// What cannot be opened.
    Predicate<Path> refused = _ -> false;

    RefusingDisk(Disk disk) {
        super(disk);
    }

    private Path checked(Path path) throws IOException {
        if (refused.test(path)) throw new TransientDiskException(path + ": Too many open files");
        return path;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return super.openToRead(checked(file));
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        return super.openToAppend(checked(file));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return super.list(checked(directory));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        super.syncDirectory(checked(directory));
    }
}
