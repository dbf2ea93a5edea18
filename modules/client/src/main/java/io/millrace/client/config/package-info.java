/// Reads and changes the settings of topics, groups and nodes. Calls block. Read [Setting] first.
@NullMarked
package io.millrace.client.config;

import org.jspecify.annotations.NullMarked;
