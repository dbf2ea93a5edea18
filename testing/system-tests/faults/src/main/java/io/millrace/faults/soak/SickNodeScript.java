package io.millrace.faults.soak;

import io.millrace.faults.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Calls the script `sick-node`, which describes its actions. It numbers nodes from 1, whatever their ids are.
///
/// @param directory has the disks of the nodes
record SickNodeScript(Path script, Path directory) {

    void run(String action, Integer... arguments) throws Exception {
        Shell.run(command(action, arguments));
    }

    List<String> command(String action, Integer... arguments) {
        return Stream.<Object>concat(Stream.of(script, action, directory), Stream.of(arguments))
                .map(Object::toString)
                .toList();
    }

    Path data(int node) {
        return directory.resolve("disk" + node + "/data");
    }
}
