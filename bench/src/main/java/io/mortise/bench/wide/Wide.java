// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import io.mortise.bench.Options;
import io.mortise.bench.Usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Times the scenes of one part at the sizes N and 10 N, with the brokers in turn. For each
 * operation it prints the worst ratio, a tab, and a row of the table.
 */
public final class Wide {
    private static final int GROWTH = 10;
    private static final int CUTIME = 13;
    private static final int CSTIME = 14;
    private static final long NANOS_PER_TICK = 10_000_000;

    private final List<Server> servers = new ArrayList<>();
    private final long seed;
    private final int runs;
    private final long runNanos;
    private final long warmupNanos;

    private Wide(Options options) {
        servers.add(new Server(options, ""));
        if (options.number("peer-pid", 0) != 0) {
            servers.add(new Server(options, "peer-"));
        }
        seed = options.number("seed");
        runs = options.number("runs");
        runNanos = TimeUnit.MILLISECONDS.toNanos(options.number("millis"));
        warmupNanos = TimeUnit.MILLISECONDS.toNanos(options.number("warmup-millis"));
    }

    static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        List<Scene> scenes =
                switch (options.text("part")) {
                    case "mqtt" -> MqttScenes.all();
                    case "amqp" -> AmqpScenes.all();
                    case "kafka" -> KafkaScenes.all();
                    case "pairs" -> PairScenes.all();
                    case "admin" -> AdminScenes.all();
                    default -> throw new IllegalArgumentException("unknown part");
                };
        var wide = new Wide(options);
        Pattern only = Pattern.compile(options.text("only"));
        List<Scene> chosen = scenes.stream().filter(it -> only.matcher(it.name()).find()).toList();
        for (Scene scene : chosen) {
            wide.warmUp(scene);
        }
        for (Scene scene : chosen) {
            wide.play(scene);
        }
        System.exit(0); // Some clients leave threads behind.
    }

    /** Lets the JIT compilers see all scenes before the first is timed. */
    private void warmUp(Scene scene) throws Exception {
        for (Server server : servers) {
            var stage = new Stage(server, scene.size() * 4 / 5, seed);
            scene.setup().build(stage);
            for (String operation : stage.operations.keySet()) {
                var _ = cost(stage, operation, warmupNanos);
            }
            stage.close();
        }
    }

    private void play(Scene scene) throws Exception {
        double factor = new SplittableRandom(seed + scene.name().hashCode()).nextDouble(0.8, 1.2);
        int size = Math.max(1, (int) Math.round(scene.size() * factor));
        Map<String, double[]> small = measure(scene, size);
        Map<String, double[]> large = measure(scene, size * GROWTH);
        small.forEach(
                (operation, costs) ->
                        print(
                                operation.isEmpty()
                                        ? scene.name()
                                        : scene.name() + ": " + operation,
                                size + " " + scene.dimension(),
                                costs,
                                large.getOrDefault(operation, costs)));
    }

    /** Returns the median cost of each operation on each server, in microseconds. */
    private Map<String, double[]> measure(Scene scene, int size) throws Exception {
        List<Stage> stages = servers.stream().map(it -> new Stage(it, size, seed)).toList();
        for (Stage stage : stages) {
            scene.setup().build(stage);
        }
        Map<String, double[]> medians = new LinkedHashMap<>();
        for (String operation : stages.getFirst().operations.keySet()) {
            List<List<Double>> costs = new ArrayList<>();
            for (Stage stage : stages) {
                var _ = cost(stage, operation, runNanos);
                costs.add(new ArrayList<>());
            }
            for (int run = 0; run < runs; run++) {
                for (int turn = 0; turn < stages.size(); turn++) {
                    int side = (run + turn) % stages.size();
                    costs.get(side).add(cost(stages.get(side), operation, runNanos));
                }
            }
            medians.put(operation, costs.stream().mapToDouble(Usage::median).toArray());
        }
        for (Stage stage : stages) {
            stage.close();
        }
        return medians;
    }

    private static double cost(Stage stage, String operation, long nanos) throws Exception {
        Stage.Work work = stage.operations.getOrDefault(operation, () -> 0);
        Map<Path, Long> before = stage.server.threadNanos();
        long commandsBefore = commandNanos();
        long start = System.nanoTime();
        long operations = 0;
        do {
            operations += work.run();
        } while (System.nanoTime() - start < nanos);
        return (stage.server.nanosSince(before) + commandNanos() - commandsBefore)
                / 1e3
                / operations;
    }

    /** Returns the CPU time of this process' ended children. */
    private static long commandNanos() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[CUTIME]) + Long.parseLong(fields[CSTIME])) * NANOS_PER_TICK;
    }

    private static void print(String name, String size, double[] small, double[] large) {
        double growth = large[0] / small[0];
        double worst = growth;
        String peer = " | | |";
        if (small.length > 1) {
            double ratio = Math.max(small[0] / small[1], large[0] / large[1]);
            worst = Math.max(worst, ratio);
            peer = " %s | %s | %s |".formatted(text(small[1]), text(large[1]), text(ratio));
        }
        System.out.printf(
                Locale.ROOT,
                "%.3f\t| %s | %s | %s | %s | %s |%s%n",
                worst,
                name,
                size,
                text(small[0]),
                text(large[0]),
                text(growth),
                peer);
    }

    private static String text(double number) {
        return String.format(
                Locale.ROOT, number < 10 ? "%.2f" : number < 100 ? "%.1f" : "%.0f", number);
    }
}
