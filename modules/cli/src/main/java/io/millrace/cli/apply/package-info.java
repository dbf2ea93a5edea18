/// The commands `apply` and `export`: the objects of a cluster as a YAML file.
///
/// Each [Section] of the file turns its entries into plans of the module `client`, and the cluster's objects into
/// entries. [Changes] runs those plans in a row. [Claims] knows who owns what. Read [Apply] first.
/// Everything runs on the command's thread.
@NullMarked
package io.millrace.cli.apply;

import org.jspecify.annotations.NullMarked;
