// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.rocketmq.codec.Frames;
import io.mortise.protocol.rocketmq.codec.MalformedException;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.Meter;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.Statistics;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Handles mqadmin requests for the broker's configuration and statistics. */
final class BrokerAdministration {
    /**
     * Statistics of RocketMQ's thread pools and store that have no equivalent in Mortise. They are
     * reported as 0, because rocketmq-exporter exports nothing if one is missing.
     */
    private static final List<String> NOT_APPLICABLE =
            List.of(
                    "sendThreadPoolQueueSize",
                    "sendThreadPoolQueueCapacity",
                    "sendThreadPoolQueueHeadWaitTimeMills",
                    "pullThreadPoolQueueSize",
                    "pullThreadPoolQueueCapacity",
                    "pullThreadPoolQueueHeadWaitTimeMills",
                    "queryThreadPoolQueueSize",
                    "queryThreadPoolQueueCapacity",
                    "queryThreadPoolQueueHeadWaitTimeMills",
                    "commitLogMinOffset",
                    "dispatchMaxBuffer",
                    "dispatchBehindBytes",
                    "pageCacheLockTimeMills",
                    "getMessageEntireTimeMax",
                    "remainTransientStoreBufferNumbs",
                    "startAcceptSendRequestTimeStamp");

    private static final double GIB = 1 << 30;

    /** The totals at the start of a day in UTC. */
    private record Morning(long epochDay, long sent, long delivered) {}

    private final Services services;
    private final Statistics statistics;
    private final long bootMillis;

    // Written only by the task that calls sample().
    private volatile Morning today;
    private volatile Morning yesterday;

    BrokerAdministration(Services services) {
        this.services = services;
        this.statistics = services.statistics();
        this.bootMillis = services.clock().wallMillis();
        this.today = new Morning(TimeUnit.MILLISECONDS.toDays(bootMillis), 0, 0);
        this.yesterday = today;
    }

    void sample() {
        statistics.sample();
        long day = TimeUnit.MILLISECONDS.toDays(services.clock().wallMillis());
        if (day != today.epochDay) {
            yesterday = today;
            today =
                    new Morning(
                            day,
                            statistics.sends().total().messages(),
                            statistics.deliveries().total().messages());
        }
    }

    void runtime(Request request) {
        request.caller().requireOnBroker(Operation.DESCRIBE);
        TenantId tenant = request.caller().tenant();
        request.after(
                CompletableFuture.supplyAsync(
                        () -> figures(tenant), services.context().scheduler()::execute),
                table -> request.replyJson(Map.of("table", table)));
    }

    /** Collects the runtime statistics. May block, because it queries the file system. */
    private Map<String, Object> figures(TenantId tenant) {
        Map<String, Object> table = new TreeMap<>();
        NOT_APPLICABLE.forEach(name -> table.put(name, 0));
        Duration up = Duration.ofMillis(services.clock().wallMillis() - bootMillis);
        table.put("brokerActive", true);
        table.put("brokerVersion", Frames.VERSION);
        table.put("brokerVersionDesc", "V5_5_0");
        table.put("bootTimestamp", bootMillis);
        table.put(
                "runtime",
                "[ %s days, %s hours, %s minutes, %s seconds ]"
                        .formatted(
                                up.toDays(),
                                up.toHoursPart(),
                                up.toMinutesPart(),
                                up.toSecondsPart()));
        addSends(table);
        addDeliveries(table);
        addStorage(table, tenant);
        table.replaceAll((_, value) -> value.toString());
        return table;
    }

    private void addSends(Map<String, Object> table) {
        Meter.Counts total = statistics.sends().total();
        table.put("putTps", tps(Meter.Counts::messages, statistics.sends()));
        table.put("msgPutTotalTodayNow", total.messages());
        table.put("msgPutTotalTodayMorning", today.sent);
        table.put("msgPutTotalYesterdayMorning", yesterday.sent);
        table.put("putMessageTimesTotal", total.messages());
        table.put("putMessageSizeTotal", total.bytes());
        table.put("putMessageAverageSize", (double) total.bytes() / Math.max(1, total.messages()));
        table.put("putMessageDistributeTime", statistics.sendTimes().distribution());
        table.put("putMessageEntireTimeMax", statistics.sendTimes().maxMillis());
    }

    private void addDeliveries(Map<String, Object> table) {
        Meter found = statistics.deliveries();
        table.put("getTransferredTps", tps(Meter.Counts::messages, found));
        table.put("getTransferedTps", table.get("getTransferredTps")); // the 4.x spelling
        table.put("getFoundTps", tps(Meter.Counts::requests, found));
        table.put("getMissTps", tps(Meter.Counts::requests, statistics.emptyPulls()));
        table.put("getTotalTps", tps(Meter.Counts::requests, found, statistics.emptyPulls()));
        table.put("msgGetTotalTodayNow", found.total().messages());
        table.put("msgGetTotalTodayMorning", today.delivered);
        table.put("msgGetTotalYesterdayMorning", yesterday.delivered);
    }

    /** Returns the rates of the last 10, 60 and 600 seconds. */
    private static String tps(ToLongFunction<Meter.Counts> amount, Meter... meters) {
        var rates = new StringJoiner(" ");
        for (int seconds : new int[] {10, 60, 600}) {
            double rate = 0;
            for (Meter meter : meters) {
                Meter.Counts counts = meter.over(Duration.ofSeconds(seconds));
                rate += counts.rate(amount.applyAsLong(counts));
            }
            rates.add(Double.toString(rate));
        }
        return rates.toString();
    }

    /** Reports the fullest disk, because alerts are set on these figures. */
    private void addStorage(Map<String, Object> table, TenantId tenant) {
        Optional<Broker.LogDirectory> disk =
                services.broker().logDirectories().stream()
                        .filter(it -> it.totalBytes() > 0)
                        .min(
                                Comparator.comparingDouble(
                                        it -> (double) it.usableBytes() / it.totalBytes()));
        long total = disk.map(Broker.LogDirectory::totalBytes).orElse(0L);
        long free = disk.map(Broker.LogDirectory::usableBytes).orElse(0L);
        double used = (double) (total - free) / Math.max(1, total);
        table.put("commitLogDiskRatio", used);
        table.put("consumeQueueDiskRatio", used);
        table.put(
                "commitLogDirCapacity",
                String.format(
                        Locale.ROOT,
                        "Total : %.1f GiB, Free : %.1f GiB.",
                        total / GIB,
                        free / GIB));
        table.put("commitLogMaxOffset", storedBytes(tenant));
        table.put("remainHowManyDataToFlush", "0 B");
        table.put("earliestMessageTimeStamp", -1); // unknown: it would require reading every log
    }

    private long storedBytes(TenantId tenant) {
        return services.broker().topics().all(tenant).stream()
                .flatMap(
                        topic ->
                                IntStream.range(0, topic.partitionCount())
                                        .mapToObj(topic::partition))
                .filter(Objects::nonNull)
                .mapToLong(Partition::sizeInBytes)
                .sum();
    }

    /** Responds with the sums and rates of the last minute, hour and day. */
    void rates(Request request) {
        String name = request.fields().text("statsName");
        Meter meter = meter(request.caller(), name, request.fields().text("statsKey"));
        boolean bytes = name.endsWith("_SIZE");
        request.replyJson(
                Map.of(
                        "statsMinute",
                        item(meter.over(Meter.MINUTE), bytes),
                        "statsHour",
                        item(meter.over(Meter.HOUR), bytes),
                        "statsDay",
                        item(meter.over(Meter.DAY), bytes)));
    }

    private Meter meter(Caller caller, String name, String key) {
        return switch (name) {
            case "BROKER_PUT_NUMS", "BROKER_GET_NUMS" -> {
                caller.requireOnBroker(Operation.DESCRIBE);
                yield name.equals("BROKER_PUT_NUMS") ? statistics.sends() : statistics.deliveries();
            }
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" ->
                    statistics.sends(services.catalog().require(caller, Operation.DESCRIBE, key));
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE", "SNDBCK_PUT_NUMS" -> {
                int at = key.indexOf('@');
                if (at < 0) {
                    throw new MalformedException(
                            "the field 'statsKey' must have the form TOPIC@GROUP");
                }
                String group = Names.checkGroup(key.substring(at + 1));
                caller.require(Operation.DESCRIBE, ResourceType.GROUP, group);
                Topic topic =
                        services.catalog()
                                .require(caller, Operation.DESCRIBE, key.substring(0, at));
                yield name.equals("SNDBCK_PUT_NUMS")
                        ? statistics.sendBacks(group, topic)
                        : statistics.deliveries(group, topic);
            }
            default ->
                    throw new Rejection(
                            ResponseCode.SYSTEM_ERROR, "Mortise does not measure " + name);
        };
    }

    private static Object item(Meter.Counts counts, boolean bytes) {
        long sum = bytes ? counts.bytes() : counts.messages();
        return Map.of(
                "sum",
                sum,
                "tps",
                counts.rate(sum),
                "avgpt",
                (double) sum / Math.max(1, counts.requests()));
    }

    void config(Request request) {
        request.caller().requireOnBroker(Operation.DESCRIBE_CONFIGS);
        var text = new StringBuilder();
        new TreeMap<>(services.context().config().values())
                .forEach((name, value) -> text.append(name).append('=').append(value).append('\n'));
        request.replyBytes(text.toString().getBytes(UTF_8));
    }
}
