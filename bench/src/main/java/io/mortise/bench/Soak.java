// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.HdrHistogram.Histogram;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Sends {@code --rate} messages a second in each protocol for {@code --minutes}, after {@code
 * --warmup} minutes. A message that does not arrive fails the run. The program prints {@code MINUTE
 * NUMBER P50 P99 P99.9 MAX} in milliseconds after each minute, and the rows of a Markdown table at
 * the end. The minutes of the warm-up have numbers up to 0.
 */
public final class Soak {
    private static final List<String> PROTOCOLS =
            List.of("MQTT", "Kafka", "AMQP 0-9-1", "AMQP 1.0", "RocketMQ", "NATS");

    private Soak() {}

    public static void main(String[] arguments) {
        Run.orFail(() -> run(new Options(arguments)));
        Runtime.getRuntime().halt(0);
    }

    private static void run(Options options) throws Exception {
        int warmup = options.number("warmup");
        int end = warmup + options.number("minutes");
        var clients = new SoakClients(options);
        Map<SoakSeries, SoakClients.Sender> senders = new LinkedHashMap<>();
        for (String protocol : PROTOCOLS) {
            var series = new SoakSeries(protocol, options.number("rate"), end);
            senders.put(series, clients.connect(protocol, series::received));
        }
        long startNanos = System.nanoTime();
        senders.forEach(
                (series, sender) ->
                        Thread.ofPlatform()
                                .name(series.protocol())
                                .start(() -> Run.orFail(() -> series.send(sender, startNanos))));
        new SoakChurn(clients).start();

        List<SoakSeries> all = List.copyOf(senders.keySet());
        for (int minute = 0; minute < end; minute++) {
            System.out.printf(
                    "MINUTE %d %s%n",
                    minute + 1 - warmup, percentiles(all, minute, minute + 1, " "));
        }
        for (SoakSeries series : all) {
            printRow(series.protocol(), List.of(series), warmup, end);
        }
        printRow("all", all, warmup, end);
    }

    private static void printRow(String title, List<SoakSeries> series, int from, int to)
            throws InterruptedException {
        System.out.printf(
                "| %s | %s | %d |%n",
                title,
                percentiles(series, from, to, " | "),
                series.stream().mapToInt(SoakSeries::duplicates).sum());
    }

    private static String percentiles(
            List<SoakSeries> series, int fromMinute, int toMinute, String separator)
            throws InterruptedException {
        var sum = new Histogram(2);
        for (SoakSeries each : series) {
            for (int minute = fromMinute; minute < toMinute; minute++) {
                sum.add(each.await(minute));
            }
        }
        return DoubleStream.of(50, 99, 99.9, 100)
                .mapToObj(
                        it ->
                                String.format(
                                        Locale.ROOT, "%.1f", sum.getValueAtPercentile(it) / 1e6))
                .collect(Collectors.joining(separator));
    }
}
