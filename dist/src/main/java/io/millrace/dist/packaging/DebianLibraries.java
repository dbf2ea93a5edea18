package io.millrace.dist.packaging;

import io.millrace.dist.BuildException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What a container image needs besides Millrace: the C library and a shell, from packages of the Debian or Ubuntu
/// release that builds. `apt-get` checks their signatures.
final class DebianLibraries {

    private static final List<String> PACKAGES = List.of("busybox-static", "libc6", "libc-bin");

    /// The only locale, so that names of files are UTF-8.
    private static final String LOCALE = "usr/lib/locale/C.utf8";

    /// A package of which the image has files.
    ///
    /// @param vendor `debian` or `ubuntu`
    record Source(String vendor, String name, String version) {}

    private DebianLibraries() {}

    /// Adds them to the files of an image.
    ///
    /// @param work a directory for the downloaded packages
    static void addTo(PackageFiles files, Path work) throws IOException, InterruptedException {
        var root = Files.createDirectories(work.resolve("root"));
        for (var name : PACKAGES) {
            Tool.run(work, "apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", name);
            Tool.run(work, "dpkg-deb", "-x", downloaded(work, name).toString(), root.toString());
            var licence = "usr/share/doc/" + name + "/copyright";
            files.copy(root.resolve(licence), licence);
        }
        for (var directory : List.of("lib", "lib64")) {
            var source = installed(root, directory);
            if (Files.exists(source)) files.copy(source, directory);
        }
        files.copy(root.resolve(LOCALE), LOCALE);
        var busybox = installed(root, "bin/busybox");
        files.copy(busybox, "bin/busybox");
        for (var applet : Tool.output(busybox.toString(), "--list").lines().toList())
            if (!applet.equals("busybox")) files.link("bin/" + applet, "busybox");
    }

    /// The packages that [#addTo] has downloaded into `work`.
    static List<Source> sources(Path work) throws IOException, InterruptedException {
        var vendor = Tool.output("sh", "-c", ". /etc/os-release && echo $ID").strip();
        var sources = new ArrayList<Source>();
        for (var name : PACKAGES) {
            var version =
                    Tool.output("dpkg-deb", "--field", downloaded(work, name).toString(), "Version");
            sources.add(new Source(vendor, name, version.strip()));
        }
        return sources;
    }

    private static Path downloaded(Path work, String name) throws IOException {
        try (var files = Files.newDirectoryStream(work, name + "_*.deb")) {
            for (var file : files) return file;
        }
        throw new BuildException("apt-get has not downloaded " + name);
    }

    /// Newer releases install below `usr` only.
    private static Path installed(Path root, String path) {
        var old = root.resolve(path);
        return Files.exists(old) ? old : root.resolve("usr").resolve(path);
    }
}
