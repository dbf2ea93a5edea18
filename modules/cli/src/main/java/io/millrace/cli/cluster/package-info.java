/// The commands `millrace cluster ...`, `millrace node ...` and `millrace dev`.
///
/// `cluster invite`, `dev` and `node pre-stop` read a node's data directory ([NodeDataDir]); all others use Kafka's
/// admin client only. `node pre-stop` also asks the [KubernetesApi].
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
