// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the broker, topic and group rates that RocketMQ's tools query. Thread-safe. */
public final class Statistics {
    /**
     * The maximum number of meters, about 2 KB each. Further topics and groups count only towards
     * the broker's rates.
     */
    private static final int MAX_METERS = 10_000;

    private enum Kind {
        SEND,
        DELIVERY,
        SEND_BACK
    }

    private record Key(Kind kind, TopicId topic, String group) {}

    private final Broker broker;
    private final Clock clock;
    private final Traffic traffic;
    private final Map<Key, Meter> meters = new ConcurrentHashMap<>();
    private final Meter sends;
    private final Meter deliveries;
    private final Meter emptyPulls;
    private final Meter idle;
    private final SendTimes sendTimes = new SendTimes();
    private long periodStartNanos;

    Statistics(Broker broker, Clock clock, Traffic traffic) {
        this.broker = broker;
        this.clock = clock;
        this.traffic = traffic;
        this.sends = new Meter(clock);
        this.deliveries = new Meter(clock);
        this.emptyPulls = new Meter(clock);
        this.idle = new Meter(clock);
        this.periodStartNanos = clock.nanoTime();
    }

    void sent(Topic topic, int messages, long bytes, long startNanos) {
        traffic.publishes().add(messages);
        sends.add(messages, bytes);
        sendTimes.add(TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos));
        add(new Key(Kind.SEND, topic.id(), ""), messages, bytes);
    }

    /** Counts the response to a pull or poll. */
    public void delivered(GroupId group, Topic topic, int messages, long bytes) {
        if (messages == 0) {
            emptyPulls.add(0, 0);
            return;
        }
        traffic.deliveries().add(messages);
        deliveries.add(messages, bytes);
        add(new Key(Kind.DELIVERY, topic.id(), group.name()), messages, bytes);
    }

    /** Counts a message that a consumer has sent back for a retry. */
    public void sentBack(GroupId group, Topic topic) {
        add(new Key(Kind.SEND_BACK, topic.id(), group.name()), 1, 0);
    }

    private void add(Key key, int messages, long bytes) {
        Meter meter = meters.get(key);
        if (meter == null && meters.size() < MAX_METERS && !broker.memory().isFull()) {
            meter = meters.computeIfAbsent(key, _ -> new Meter(clock));
        }
        if (meter != null) {
            meter.add(messages, bytes);
        }
    }

    public Meter sends() {
        return sends;
    }

    public Meter sends(Topic topic) {
        return meters.getOrDefault(new Key(Kind.SEND, topic.id(), ""), idle);
    }

    public Meter deliveries() {
        return deliveries;
    }

    public Meter deliveries(String group, Topic topic) {
        return meters.getOrDefault(new Key(Kind.DELIVERY, topic.id(), group), idle);
    }

    public Meter sendBacks(String group, Topic topic) {
        return meters.getOrDefault(new Key(Kind.SEND_BACK, topic.id(), group), idle);
    }

    public Meter emptyPulls() {
        return emptyPulls;
    }

    public SendTimes sendTimes() {
        return sendTimes;
    }

    /** Samples all meters, and drops those of deleted topics and those idle for a day. */
    public synchronized void sample() {
        meters.keySet().removeIf(key -> broker.topics().find(key.topic) == null);
        meters.values().removeIf(meter -> meter.over(Meter.DAY).requests() == 0);
        meters.values().forEach(Meter::sample);
        List.of(sends, deliveries, emptyPulls).forEach(Meter::sample);
        if (clock.nanoTime() - periodStartNanos >= Meter.MINUTE.toNanos()) {
            periodStartNanos = clock.nanoTime();
            sendTimes.endPeriod();
        }
    }
}
