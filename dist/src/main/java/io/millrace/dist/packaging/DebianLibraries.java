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

    private static final List<String> PACKAGES =
            List.of("base-files", "bash", "busybox-static", "libc6", "libc-bin", "libtinfo6");

    /// The only locale, so that names of files are UTF-8.
    private static final String LOCALE = "usr/lib/locale/C.utf8";

    /// A package of which the image has files.
    ///
    /// @param vendor   `debian` or `ubuntu`
    /// @param release  the version of the distribution, such as `12`
    /// @param upstream the source package, by which security advisories name it
    record Source(String vendor, String release, String name, String version, String upstream) {}

    private DebianLibraries() {}

    /// Adds them to the files of an image.
    ///
    /// @param work a directory for the downloaded packages
    static void addTo(PackageFiles files, Path work) throws IOException, InterruptedException {
        for (var name : PACKAGES) {
            Tool.run(work, "apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", name);
            Tool.run(work, "dpkg-deb", "-x", downloaded(work, name).toString(), name);
            var licence = "usr/share/doc/" + name + "/copyright";
            files.copy(work.resolve(name).resolve(licence), licence);
        }
        for (var name : List.of("libc6", "libtinfo6")) {
            for (var directory : List.of("lib", "lib64")) {
                var source = installed(work.resolve(name), directory);
                if (Files.exists(source)) files.copy(source, directory);
            }
        }
        files.copy(work.resolve("libc-bin").resolve(LOCALE), LOCALE);
        addPrograms(files, work);
        addPackageRecords(files, work);
    }

    private static void addPrograms(PackageFiles files, Path work) throws IOException, InterruptedException {
        var busybox = installed(work.resolve("busybox-static"), "bin/busybox");
        files.copy(busybox, "bin/busybox");
        for (var applet : Tool.output(busybox.toString(), "--list").lines().toList())
            if (!applet.equals("busybox")) files.link("bin/" + applet, "busybox");
        files.copy(installed(work.resolve("bash"), "bin/bash"), "bin/bash");
        // the shell of BusyBox drops variables with hyphens in their names, and prefers its own nc to the image's
        files.link("bin/sh", "bash");
    }

    /// The files from which vulnerability scanners learn the distribution and its packages.
    private static void addPackageRecords(PackageFiles files, Path work) throws IOException, InterruptedException {
        files.copy(work.resolve("base-files/usr/lib/os-release"), "etc/os-release");
        for (var path : List.of("etc/debian_version", "etc/lsb-release")) {
            var source = work.resolve("base-files").resolve(path);
            if (Files.exists(source)) files.copy(source, path);
        }
        var status = new StringBuilder();
        for (var name : PACKAGES) {
            var archive = downloaded(work, name).toString();
            // without the list of files, a scanner also guesses versions from the programs
            files.text("var/lib/dpkg/info/" + name + ".md5sums", Tool.output("dpkg-deb", "--info", archive, "md5sums"));
            var control = Tool.output("dpkg-deb", "--field", archive);
            status.append(control.strip().replaceFirst("\n", "\nStatus: install ok installed\n"))
                    .append("\n\n");
        }
        files.text("var/lib/dpkg/status", status.toString());
    }

    /// The packages that [#addTo] has downloaded into `work`.
    static List<Source> sources(Path work) throws IOException, InterruptedException {
        var system = Tool.output("sh", "-c", ". /etc/os-release && echo $ID ${VERSION_ID:-unstable}")
                .strip()
                .split(" ", 2);
        var sources = new ArrayList<Source>();
        for (var name : PACKAGES) {
            var fields = Tool.output(
                            "dpkg-deb",
                            "--showformat=${Version} ${source:Package}",
                            "--show",
                            downloaded(work, name).toString())
                    .split(" ", 2);
            sources.add(new Source(system[0], system[1], name, fields[0], fields[1]));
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
