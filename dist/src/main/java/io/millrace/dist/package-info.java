/// # dist: the distribution
///
/// Builds the distribution from a source checkout without Maven's lifecycle, so that the first `bin/millrace
/// start` takes seconds. [SourceBuild] is run as a source file by the launcher; nothing of this package is in the
/// distribution.
///
/// - **Responsible for** compiling the product's modules, packing their jars, collecting the libraries.
/// - **Not responsible for** tests, lint and null checks, the tarball: the Maven build does those.
@NullMarked
package io.millrace.dist;

import org.jspecify.annotations.NullMarked;
