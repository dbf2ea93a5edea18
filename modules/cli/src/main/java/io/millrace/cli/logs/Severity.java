package io.millrace.cli.logs;

/// How bad a [Finding] is.
enum Severity {
    /// Not damage; normal under the circumstances that the finding names.
    WARNING,
    /// Damage.
    ERROR
}
