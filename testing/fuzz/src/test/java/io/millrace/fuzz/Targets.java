package io.millrace.fuzz;

import io.millrace.http.server.HttpTarget;
import io.millrace.rpc.HandshakeTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The fuzz targets by name.
final class Targets {

    static final List<String> NAMES = List.of("http", "sasl", "handshake", "filter", "protobuf", "batch");

    /// All targets in one run, which saves starting Jazzer for each.
    static final String ALL = "all";

    private Targets() {}

    static FuzzTarget named(String name) throws Exception {
        return switch (name) {
            case "http" -> new HttpTarget();
            case "sasl" -> new SaslTarget();
            case "handshake" -> new HandshakeTarget();
            case "filter" -> new FilterTarget();
            case "protobuf" -> new ProtobufTarget();
            case "batch" -> new BatchTarget();
            case ALL -> {
                var targets = new ArrayList<FuzzTarget>();
                for (var each : NAMES) targets.add(named(each));
                yield new Combined(targets);
            }
            default -> throw new IllegalArgumentException("there is no target '%s'; use %s".formatted(name, NAMES));
        };
    }

    /// The first byte of an input chooses the target.
    private record Combined(List<FuzzTarget> targets) implements FuzzTarget {

        @Override
        public void check(byte[] input) throws Exception {
            if (input.length == 0) return;
            targets.get(Math.floorMod(input[0], targets.size())).check(Arrays.copyOfRange(input, 1, input.length));
        }

        @Override
        public List<byte[]> seeds() throws Exception {
            var seeds = new ArrayList<byte[]>();
            for (int i = 0; i < targets.size(); i++)
                for (var seed : targets.get(i).seeds()) seeds.add(FuzzTarget.withMode(i, seed));
            return seeds;
        }
    }
}
