/// # lint: static checks of all modules
///
/// [LintTest] runs Error Prone and NullAway, [FormatTest] the formatter, and [ScriptLintTest] the linters of other
/// languages. They are tests, and not steps of each module's build, so that they start once and always run on
/// JDK 25 (docs/decisions/0038). [PartsTest] and [RunScriptTest] check that CI runs every test.
@NullMarked
package io.millrace.lint;

import org.jspecify.annotations.NullMarked;
