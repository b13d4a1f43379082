// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.Selector;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Does with its messages what chance says, and checks that it may have them. */
final class ModelConsumer implements QueueListener {
    final QueueModel model;
    final boolean ofDead;
    final QueueConsumer consumer;
    final Map<Long, KnownMessage> has = new HashMap<>();
    final List<KnownMessage> got = new ArrayList<>();
    boolean patient;
    private boolean refused;
    private long lastTag;

    /** The lowest digit that this consumer selects, or 0 if it has no selector. */
    private final int minDigit;

    ModelConsumer(QueueModel model, boolean ofDead, int prefetch, int priority, int minDigit) {
        this.minDigit = minDigit;
        this.model = model;
        this.ofDead = ofDead;
        ConsumerSpec spec = new ConsumerSpec(model.world.loop, prefetch, priority, true);
        if (minDigit > 0) {
            this.consumer =
                    model.queue.consumeSelected(
                            spec, this, _ -> true, new Selector("digit >= " + minDigit));
        } else {
            this.consumer =
                    ofDead ? model.queue.consumeDead(spec, this) : model.queue.consume(spec, this);
        }
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (!patient && model.random.nextInt(20) == 0) {
            refused = true;
            return false;
        }
        String payload = delivery.message().payload().toString(UTF_8);
        KnownMessage known = model.all.get(payload);
        assertThat(known).as(payload).isNotNull();
        assertThat(known.belongs).as(payload + " belongs").isNotEqualTo(false);
        assertThat(known.done).as(payload + " was done with").isFalse();
        assertThat(known.with).as(payload + " is with another one").isNull();
        assertThat(delivery.tag()).isGreaterThan(lastTag);
        assertThat(known.digit()).as(payload + " is selected").isGreaterThanOrEqualTo(minDigit);
        if (!known.crashed) {
            assertThat(delivery.acquiredBefore())
                    .as(payload)
                    .isEqualTo(known.returns > 0 || known.givenBack);
            assertThat(delivery.returns()).as(payload).isEqualTo(known.returns);
            assertThat(delivery.redelivered()).as(payload).isEqualTo(known.returns > 0);
        }
        if (ofDead) {
            checkDead(known, delivery);
        } else {
            checkAlive(known, delivery);
        }
        lastTag = delivery.tag();
        known.with = this;
        known.seen = true;
        known.belongs = true;
        has.put(delivery.tag(), known);
        got.add(known);
        return true;
    }

    private void checkAlive(KnownMessage known, QueueDelivery delivery) {
        if (model.ordered) {
            checkOrder(known);
        }
        assertThat(delivery.death()).isNull();
        assertThat(known.dead).as(known.payload + " is dead").isNull();
        assertThat(known.dueMillis).as(known.payload).isLessThanOrEqualTo(model.latestMillis());
        long now = model.world.clock.wallMillis();
        long ttl = model.options.messageTtlMillis();
        assertThat(known.over(ttl, now))
                .as("%s is over at %d, deliverable at %d", known, now, known.deliverableMillis)
                .isFalse();
        known.deliverableBy(model.latestMillis());
    }

    /** Nobody else has one of its key, and whatever comes for the first time comes in order. */
    private void checkOrder(KnownMessage known) {
        for (ModelConsumer each : model.consumers) {
            if (!each.equals(this) && !each.ofDead) {
                assertThat(each.has.values())
                        .as(known + " while another one has")
                        .noneMatch(it -> it.address.equals(known.address));
            }
        }
        if (known.dueMillis == 0 && !known.delivered) {
            int last = model.lastDelivered.getOrDefault(known.address, 0);
            assertThat(known.number).as(known.toString()).isGreaterThan(last);
            model.lastDelivered.put(known.address, known.number);
        }
        known.delivered = true;
    }

    private void checkDead(KnownMessage known, QueueDelivery delivery) {
        DeathReason reason = delivery.death();
        boolean right =
                switch (reason) {
                    case null -> false;
                    case REJECTED -> known.rejected;
                    case DELIVERY_LIMIT -> model.returnsLimited;
                    case OVERFLOW -> model.limited;
                    case EXPIRED ->
                            known.mayExpire(
                                    delivery.message().timestampMillis(),
                                    model.leastTtl,
                                    model.latestMillis());
                };
        assertThat(right).as(known.payload + " is dead: " + reason).isTrue();
        if (known.dead != null) {
            assertThat(reason).as(known.payload).isEqualTo(known.dead);
        }
        known.dead = reason;
    }

    void act() {
        if (refused && model.random.nextBoolean()) {
            refused = false;
            consumer.resume();
        }
        for (long tag : List.copyOf(has.keySet())) {
            switch (model.random.nextInt(10)) {
                case 0, 1, 2 -> {
                    consumer.acknowledge(tag);
                    end(tag, true);
                }
                case 3 -> {
                    if (model.random.nextBoolean()) {
                        consumer.release(tag);
                    } else {
                        consumer.fail(tag);
                    }
                    end(tag, false);
                }
                case 4 -> {
                    consumer.reject(tag);
                    reject(tag);
                }
                case 5 -> {
                    consumer.acknowledgeUpTo(tag);
                    for (long each : List.copyOf(has.keySet())) {
                        if (each <= tag) {
                            end(each, true);
                        }
                    }
                }
                case 6 -> renew(tag, model.random.nextInt(-1, 60));
                case 7 -> giveBack(tag);
                default -> {
                    // later
                }
            }
        }
    }

    private void renew(long tag, long millis) {
        if (has.containsKey(tag)) {
            consumer.renew(tag, millis);
            if (millis == 0) {
                end(tag, false);
            }
        }
    }

    private void giveBack(long tag) {
        if (model.selects && has.containsKey(tag)) {
            consumer.giveBack(tag);
            KnownMessage known = has.remove(tag);
            known.with = null;
            known.givenBack = true;
        }
    }

    private void reject(long tag) {
        KnownMessage known = has.get(tag);
        if (known == null || ofDead) {
            end(tag, false);
            return;
        }
        has.remove(tag);
        known.with = null;
        known.rejected = true;
        model.died(known, DeathReason.REJECTED);
    }

    private void end(long tag, boolean done) {
        KnownMessage known = has.remove(tag);
        if (known == null) {
            return;
        }
        known.with = null;
        known.done |= done;
        if (done) {
            return;
        }
        int limit = model.options.deliveryLimit();
        if (!ofDead && !known.crashed && limit >= 0 && known.returns >= limit) {
            model.died(known, DeathReason.DELIVERY_LIMIT);
        } else {
            known.returns++;
        }
    }

    void close() {
        model.consumers.remove(this);
        consumer.close();
        List.copyOf(has.keySet()).forEach(tag -> end(tag, false));
    }

    @Override
    public void overdue(long tag) {
        assertThat(has).containsKey(tag);
        end(tag, false);
    }

    @Override
    public void flush() {}

    @Override
    public void empty() {}

    @Override
    public void closed(Refusal reason) {
        throw new AssertionError("closed: " + reason);
    }
}
