// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static io.mortise.kernel.queue.QueueWorld.due;
import static io.mortise.kernel.queue.QueueWorld.lives;
import static io.mortise.kernel.queue.QueueWorld.priority;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.delivery.ModelTransactions;
import io.mortise.kernel.queue.reader.FilterTexts;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueOptions.RetryDelay;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One queue, and a plain list of what it has to hold, under random operations from a seed. */
final class QueueModel implements ModelTransactions.Outcome {
    /** The longest time for which a late message stays because a consumer wants it. */
    private static final long MAX_DISPATCH_MILLIS = 10_000;

    private static final int STEPS = 400;
    private static final String[] TOPICS = {"a", "b", "late"};

    /** Every message but each fifth has its number's last digit to the base of five as a header. */
    private static final String SELECTOR = "\0digit > 2";

    private static final String[] FILTERS = {"#", "b/#", "b/#" + SELECTOR, "late/#" + SELECTOR};

    final Random random;
    final QueueWorld world = new QueueWorld();
    final Map<String, KnownMessage> all = new HashMap<>();
    final List<ModelConsumer> consumers = new ArrayList<>();

    /** The last message that came for the first time, by address. */
    final Map<String, Integer> lastDelivered = new HashMap<>();

    /** With only these a seed is about order, redelivery and crashes. */
    private final boolean plain;

    private final boolean keepsDead;
    private final int maxPriority;

    /** Whether messages of one address are with one consumer at a time, in their order. */
    final boolean ordered;

    private final TreeSet<String> filters = new TreeSet<>();
    QueueOptions options;
    Queue queue;

    /** Whether there ever was a limit of deliveries. */
    boolean returnsLimited;

    /**
     * Whether there ever was a limit of messages or bytes, and the shortest time to live that there
     * was.
     */
    boolean limited;

    long leastTtl = -1;

    /** The clock may have been set back since. */
    private long latestMillis;

    /** No time to live has started later than this. */
    private long latestStartMillis;

    /** True if consumers have selectors and give messages back, and a browser is attached. */
    boolean selects;

    private @Nullable TestBrowser browser;
    private int published;
    private @Nullable ModelTransactions transactions;

    QueueModel(long seed) {
        random = new Random(seed);
        plain = random.nextInt(3) == 0;
        keepsDead = !plain && random.nextInt(4) > 0;
        maxPriority = plain || random.nextBoolean() ? 0 : random.nextInt(1, 5);
        ordered = maxPriority == 0 && random.nextInt(3) == 0;
        world.topics.add("a", 1 + random.nextInt(3));
        world.topics.add("b", 1);
        options = anyOptions();
        queue = world.declare("q", true, options, "a/#");
        filters.add("a/#");
    }

    private QueueOptions anyOptions() {
        QueueOptions any =
                QueueOptions.DEFAULT
                        .withDeliveryLimit(-1)
                        .withKeepsDead(keepsDead)
                        .withOrderedByKey(ordered);
        if (plain) {
            return any;
        }
        any = random.nextInt(3) == 0 ? any.withDeliveryLimit(random.nextInt(4)) : any;
        any = random.nextInt(3) == 0 ? any.withAcknowledgeWithin(random.nextInt(1, 50)) : any;
        any = random.nextInt(3) == 0 ? any.withMessageTtl(random.nextInt(200)) : any;
        if (random.nextInt(3) == 0) {
            long most = random.nextInt(1, 60);
            any =
                    any.withRetryDelay(
                            new RetryDelay(
                                    random.nextInt(1, 20),
                                    most,
                                    random.nextBoolean(),
                                    random.nextBoolean()));
        }
        any = any.withMaxPriority(maxPriority);
        if (random.nextInt(3) == 0) {
            long messages = random.nextInt(-1, 20);
            long bytes = random.nextInt(3) == 0 ? random.nextInt(60) : -1;
            Overflow overflow = random.nextInt(3) == 0 ? Overflow.REFUSE : Overflow.DROP_HEAD;
            any = any.withLimits(messages, bytes, overflow);
        }
        returnsLimited |= any.deliveryLimit() >= 0;
        limited |= any.maxMessages() >= 0 || any.maxBytes() >= 0;
        long ttl = any.messageTtlMillis();
        leastTtl = ttl < 0 || leastTtl >= 0 && leastTtl < ttl ? leastTtl : ttl;
        return any;
    }

    /** Transactions are written to a partition of topic {@code a}, too. */
    QueueModel withTransactions() {
        var topic = world.topics.find(TenantId.DEFAULT, "a");
        transactions = new ModelTransactions(random, () -> topic.partition(0), this);
        return this;
    }

    /** Each batch has a key of its own: transactions come in another order than they began. */
    private void transact(ModelTransactions producers) {
        if (random.nextInt(3) == 0) {
            producers.endOne();
            return;
        }
        String key = "batch" + published;
        long now = world.clock.wallMillis();
        List<String> payloads = new ArrayList<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            var known = new KnownMessage("a/" + key, ++published, "m" + published, now, 0, -1, 0);
            known.belongs = false;
            all.put(known.payload, known);
            payloads.add(known.payload);
        }
        producers.write(key, payloads, 1, now);
    }

    @Override
    public void committing(List<String> payloads) {
        payloads.forEach(it -> all.get(it).belongs = null);
    }

    @Override
    public void committed(List<String> payloads) {

        // Who had one before a crash may have acknowledged it: see KnownMessage.crash.
        payloads.stream().map(all::get).filter(it -> !it.seen).forEach(it -> it.belongs = true);
    }

    void run() {
        for (int i = 0; i < STEPS; i++) {
            step();
            if (transactions != null && random.nextInt(3) == 0) {
                transact(transactions);
            }
        }
        finish();
    }

    /**
     * Returns true if nothing in this run may change the order in which messages were published.
     */
    boolean isFifo() {
        return plain && !ordered && transactions == null;
    }

    long latestMillis() {
        latestMillis = Math.max(latestMillis, world.clock.wallMillis());
        return latestMillis;
    }

    private void step() {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> publish();
            case 6, 7, 8, 9, 10, 11 -> world.run(random.nextInt(8));
            case 12, 13 -> attach();
            case 14 -> detach();
            case 15 -> disturb();
            case 16 -> settledForGood();
            case 17 -> changeFilters();
            case 18 -> compareCounts();
            case 19 -> changeOptions();
            case 20 -> setClock();
            case 21 -> retain();
            case 22 -> world.run(random.nextInt(5) == 0 ? 11_000 : 0); // what is idle rests
            default -> {
                if (random.nextInt(4) == 0) {
                    crash();
                }
            }
        }
        for (ModelConsumer consumer : List.copyOf(consumers)) {
            consumer.act();
        }
        if (selects) {
            browse(random.nextInt(3));
        }
    }

    private TestBrowser browse(int credit) {
        browser = browser == null ? new TestBrowser(world, queue, null) : browser;
        browser.grant(credit);
        return browser;
    }

    /**
     * The browser has seen every remaining message, and a selector gets all of its own in order.
     */
    private void finishSelecting() {
        TestBrowser seen = browse(1_000_000);
        world.await(seen.browser.caughtUp());
        assertThat(seen.payloads).doesNotHaveDuplicates();
        if (ordered) {
            return;
        }
        var selecting = new ModelConsumer(this, false, 1_000_000, 0, 2);
        selecting.patient = true;
        world.await(selecting.consumer.caughtUp());
        assertInOrder(selecting);
        ModelConsumer rest = patient(false);
        world.await(rest.consumer.caughtUp());
        assertThat(rest.got).allMatch(it -> it.digit() < 2);
        assertThat(Stream.concat(selecting.got.stream(), rest.got.stream()))
                .allMatch(it -> seen.payloads.contains(it.payload));
        selecting.close();
        rest.close();
    }

    private void assertInOrder(ModelConsumer consumer) {
        assertThat(consumer.got.stream().map(it -> -Math.min(it.priority, maxPriority)).toList())
                .isSorted();
        if (isFifo()) {
            assertThat(consumer.got.stream().map(it -> it.number).toList()).isSorted();
        }
    }

    private boolean matched(String topic, int number) {
        return filters.contains("#")
                || filters.contains(topic + "/#")
                || filters.contains(topic + "/#" + SELECTOR) && number % 5 > 2;
    }

    private void publish() {
        String topic = TOPICS[random.nextInt(TOPICS.length)];
        for (int i = random.nextInt(6); i >= 0; i--) {
            String payload = "m" + ++published;
            long now = world.clock.wallMillis();
            boolean particular = !plain && random.nextInt(3) == 0;
            long due = particular && random.nextBoolean() ? now + random.nextInt(300) : 0;
            long lives = particular && random.nextBoolean() ? random.nextInt(300) : -1;
            int priority = plain ? 0 : random.nextInt(8);
            String address = topic + "/" + random.nextInt(5);
            KnownMessage known =
                    new KnownMessage(address, published, payload, now, due, lives, priority);
            all.put(payload, known);
            boolean matches = matched(topic, published);
            known.belongs = matches ? null : false;
            world.publish(
                    address,
                    payload,
                    headers(known),
                    refusal -> {
                        if (refusal == null && matches) {
                            known.belongs = true;
                        }
                    });
        }
    }

    private static List<Header> headers(KnownMessage message) {
        List<Header> headers = new ArrayList<>();
        int digit = message.number % 5;
        if (digit > 0) {
            headers.add(new Header("digit", Integer.toString(digit).getBytes(UTF_8)));
        }
        if (message.dueMillis > 0) {
            headers.add(due(message.dueMillis));
        }
        if (message.livesMillis >= 0) {
            headers.add(lives(message.livesMillis));
        }
        if (message.priority > 0) {
            headers.add(priority(message.priority));
        }
        return headers;
    }

    private void attach() {
        if (consumers.size() < 6) {
            boolean ofDead = random.nextInt(4) == 0;
            int prefetch = 1 + random.nextInt(10);
            int minDigit = selects && !ofDead && !ordered ? random.nextInt(5) : 0;
            consumers.add(new ModelConsumer(this, ofDead, prefetch, random.nextInt(3), minDigit));
        }
    }

    private void detach() {
        if (!consumers.isEmpty()) {
            consumers.get(random.nextInt(consumers.size())).close();
        }
    }

    private void disturb() {
        world.topics.disturb(random);
        if (random.nextInt(3) == 0) {
            world.topics.failSoon(random);
        }
    }

    private void settledForGood() {
        if (!consumers.isEmpty()) {
            List<KnownMessage> done = all.values().stream().filter(it -> it.done).toList();
            consumers
                    .get(random.nextInt(consumers.size()))
                    .consumer
                    .settled()
                    .thenRun(() -> done.forEach(it -> it.doneForGood = true));
        }
    }

    private void quiet() {
        world.topics.heal();
        world.run(200);
        // The queue has seen every message now. A late one may stay for five times its delay.
        List<KnownMessage> seen =
                all.values().stream()
                        .filter(it -> it.deliverableMillis == Long.MAX_VALUE && it.held())
                        .toList();
        long now = latestMillis();
        long delay = seen.stream().mapToLong(it -> now - it.publishedMillis).max().orElse(0);
        latestStartMillis =
                Math.max(latestStartMillis, now + Math.clamp(5 * delay, 100, MAX_DISPATCH_MILLIS));
        seen.stream()
                .filter(it -> Boolean.TRUE.equals(it.belongs) && it.dueMillis == 0)
                .forEach(it -> it.deliverableBy(latestStartMillis));
    }

    /** What is under way meanwhile may belong or not, so there is nothing. */
    private void changeFilters() {
        quiet();
        String filter = FILTERS[random.nextInt(FILTERS.length)];
        if (filters.remove(filter)) {
            world.await(queue.removeFilter(FilterTexts.read(filter), world.loop));
        } else {
            filters.add(filter);
            world.await(queue.addFilter(FilterTexts.read(filter), world.loop));
        }
    }

    private void changeOptions() {
        if (!plain && random.nextInt(3) == 0) {
            quiet();
            change(anyOptions());
        }
    }

    private void change(QueueOptions to) {
        options = to;
        world.await(queue.change(to, world.loop));
        assertThat(queue.spec().options()).isEqualTo(to);
    }

    /** Retention wants everything up to somewhere, also of what was rescued before. */
    private void retain() {
        quiet(); // topics that nobody has seen yet are at its mercy
        for (MemoryTopics.MemoryTopic topic : world.topics.every()) {
            if (!topic.internal() || topic.name().equals(TopicNames.STRAGGLERS)) {
                for (MemoryPartition each : topic.partitions()) {
                    each.retain(random.nextLong(each.highWatermark() + 1));
                }
            }
        }
    }

    private void setClock() {
        if (!plain) {
            latestMillis();
            world.clock.jumpWallMillis(random.nextInt(-3_000, 3_000));
            postponeDeliverable();
            for (KnownMessage known : all.values()) {
                if (known.belongs == null) { // the log may not have stamped it yet
                    long now = world.clock.wallMillis();
                    known.publishedMillis = Math.min(known.publishedMillis, now);
                }
            }
        }
    }

    /** It is known that a message is dead, whether or not it is kept. */
    void died(KnownMessage known, DeathReason reason) {
        if (keepsDead) {
            known.dead = reason;
        } else {
            known.done = true;
        }
    }

    /** Whether a queue that keeps nothing dead may have dropped a message by itself. */
    private boolean mayBeGone(KnownMessage known) {
        return !keepsDead
                && (limited
                        || known.mayExpire(known.publishedMillis, leastTtl, latestMillis())
                        || known.crashed && returnsLimited);
    }

    private void compareCounts() {
        quiet();
        QueueCounts counts = world.counts(queue);
        long least = all.values().stream().filter(it -> it.held() && !mayBeGone(it)).count();
        long most = all.values().stream().filter(it -> it.belongs == null || it.held()).count();
        assertThat(counts.ready() + counts.inFlight() + counts.delayed() + counts.dead())
                .as(counts + " " + options + " " + world.metrics.values())
                .isBetween(least, most);
        assertThat(counts.consumers())
                .isEqualTo((int) consumers.stream().filter(it -> !it.ofDead).count());
        if (options.overflow() == Overflow.DROP_HEAD && options.maxMessages() >= 0) {
            assertThat(counts.ready()).isLessThanOrEqualTo(options.maxMessages());
        }
        if (counts.readyBytes() >= 0 && options.overflow() == Overflow.DROP_HEAD) {
            assertThat(counts.readyBytes()).isLessThanOrEqualTo(options.maxBytes());
        }
    }

    /** A restart may begin a time to live again, for example that of a delayed message. */
    private void postponeDeliverable() {
        for (KnownMessage known : all.values()) {
            known.deliverableMillis =
                    Math.max(known.deliverableMillis, latestMillis() + MAX_DISPATCH_MILLIS);
        }
    }

    private void crash() {
        latestMillis();
        world.crash();
        postponeDeliverable();
        consumers.clear();
        browser = null;
        all.values().forEach(KnownMessage::crash);
        queue = world.find("q");
        assertThat(queue.spec().options()).isEqualTo(options);
        assertThat(queue.filters())
                .extracting(FilterTexts::write)
                .containsExactlyInAnyOrderElementsOf(filters);
    }

    /** Whatever is left comes to one who takes all, dead or alive. */
    private void finish() {
        quiet();
        world.run(500);
        List.copyOf(consumers).forEach(ModelConsumer::close);
        world.clock.jumpWallMillis(latestMillis() - world.clock.wallMillis());
        world.run(2_000);
        change(
                QueueOptions.DEFAULT
                        .withDeliveryLimit(-1)
                        .withKeepsDead(keepsDead)
                        .withMaxPriority(maxPriority)
                        .withOrderedByKey(ordered));
        if (selects) {
            finishSelecting();
        }
        ModelConsumer last = patient(false);
        ModelConsumer undertaker = patient(true);
        world.run(1_000);
        for (KnownMessage known : all.values()) {
            if (known.held() && known.with == null) {
                assertThat(mayBeGone(known))
                        .as(known + " is lost; " + world.counts(queue) + " " + options)
                        .isTrue();
            }
        }
        assertInOrder(last);
        last.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        undertaker.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        assertEmpty(1);
        world.await(last.consumer.settled());
        world.await(undertaker.consumer.settled());
        world.crash();
        assertThat(world.registry.find(TenantId.DEFAULT, "q")).isNotNull();
        queue = world.find("q");
        assertEmpty(0);
    }

    private ModelConsumer patient(boolean ofDead) {
        ModelConsumer made = new ModelConsumer(this, ofDead, 1_000_000, 0, 0);
        made.patient = true;
        consumers.add(made);
        return made;
    }

    private void assertEmpty(int attached) {
        QueueCounts counts = world.counts(queue);
        assertThat(counts)
                .isEqualTo(
                        new QueueCounts(
                                0,
                                -1,
                                -1,
                                0,
                                0,
                                0,
                                attached,
                                counts.arrived(),
                                counts.meanBytes(),
                                counts.newestMillis()));
    }
}
