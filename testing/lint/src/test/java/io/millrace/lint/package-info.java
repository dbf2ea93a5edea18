/// # lint: static checks of all modules
///
/// [LintTest] runs Error Prone and NullAway, [FormatTest] the formatter. They are tests, and not steps of each
/// module's build, so that they start once and always run on JDK 25 (docs/decisions/0038).
@NullMarked
package io.millrace.lint;

import org.jspecify.annotations.NullMarked;
