/// Builds the packages that people install: an archive with a Java runtime, a Debian package and a container image.
/// A [Release] also has the Helm chart, an SBOM and checksums.
///
/// Only the build uses it; no package contains it.
@NullMarked
package io.millrace.dist.packaging;

import org.jspecify.annotations.NullMarked;
