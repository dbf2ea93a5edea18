package io.millrace.cli.cluster;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace node locate`: finds the settings of a node that are only known once Kubernetes has scheduled its pod.
@Command(
        name = "locate",
        description = "For Kubernetes, before a node starts: print its rack and its address for outside clients.",
        footer = {"", "Waits up to five minutes for the Service to get an address.", "JSON: {\"rack\",\"address\"}"})
final class NodeLocate extends CliCommand {

    private static final Duration ADDRESS_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    @Option(names = "--machine", required = true, paramLabel = "NAME", description = "The Kubernetes node of the pod.")
    private String machine = "";

    @Option(names = "--rack-label", paramLabel = "LABEL", description = "The machine's label that names the rack.")
    private String rackLabel = "";

    @Option(names = "--service", paramLabel = "NAME", description = "The pod's NodePort or LoadBalancer Service.")
    private String serviceName = "";

    @Option(names = "--host", paramLabel = "HOST", description = "A DNS name to use instead of the Service's host.")
    private String host = "";

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Override
    public int run() throws CommandException, InterruptedException {
        if (!(machine + serviceName).matches("[a-z0-9.-]+"))
            throw CommandException.usage("--machine and --service take names of lower-case letters, digits, . and -");
        try (var api = KubernetesApi.ofPod(context().environment())) {
            String rack = rackLabel.isEmpty() ? null : rack(api);
            String address = serviceName.isEmpty() ? null : awaitAddress(api);
            if (json) {
                print(Json.object("rack", rack, "address", address));
            } else {
                if (rack != null) out().println("rack " + rack);
                if (address != null) out().println("address " + address);
            }
        }
        return ExitCode.OK;
    }

    private String rack(KubernetesApi api) throws CommandException, InterruptedException {
        var rack = api.machine(machine).text("metadata", "labels", rackLabel);
        if (!rack.isEmpty()) return rack;
        throw CommandException.notFound(
                "the Kubernetes node %s has no label %s".formatted(machine, rackLabel),
                "add it: kubectl label node %s %s=ZONE".formatted(machine, rackLabel));
    }

    private String awaitAddress(KubernetesApi api) throws CommandException, InterruptedException {
        long deadlineNs = System.nanoTime() + ADDRESS_TIMEOUT.toNanos();
        var address = findAddress(api);
        if (address.isEmpty()) note("waiting for an address of the Service " + serviceName);
        while (address.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(POLL_INTERVAL);
            address = findAddress(api);
        }
        return address.orElseThrow(() -> CommandException.notFound(
                "the Service %s is missing, or has no outside address".formatted(serviceName),
                "see: kubectl describe service " + serviceName));
    }

    private Optional<String> findAddress(KubernetesApi api) throws CommandException, InterruptedException {
        var service = api.service(serviceName).orElse(null);
        if (service == null || service.list("spec", "ports").isEmpty()) return Optional.empty();
        boolean isNodePort = service.text("spec", "type").equals("NodePort");
        var port = service.list("spec", "ports").getFirst().text(isNodePort ? "nodePort" : "port");
        if (!host.isEmpty()) return Optional.of(host + ":" + port);
        var found = isNodePort ? hostOfMachine(api.machine(machine)) : hostOfLoadBalancer(service);
        return found.map(name -> (name.contains(":") ? "[" + name + "]" : name) + ":" + port);
    }

    private static Optional<String> hostOfMachine(KubernetesObject machine) {
        var addresses = machine.list("status", "addresses");
        return Stream.of("ExternalIP", "InternalIP")
                .flatMap(type -> addresses.stream()
                        .filter(address -> address.text("type").equals(type)))
                .map(address -> address.text("address"))
                .findFirst();
    }

    private static Optional<String> hostOfLoadBalancer(KubernetesObject service) {
        return service.list("status", "loadBalancer", "ingress").stream()
                .flatMap(ingress -> Stream.of(ingress.text("hostname"), ingress.text("ip")))
                .filter(name -> !name.isEmpty())
                .findFirst();
    }
}
