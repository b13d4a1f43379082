// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Addresses.Origin;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.protocol.amqp.routing.Words;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which dead letters one user may send to {@code amq.topic} (docs/internals/security.md).
 * There, a dead letter can enter another topic than the one that it came from, and its readers are
 * checked only against the new address. The broker publishes dead letters in its own name.
 *
 * <p>A route is checked when it is created, so that an obvious mistake is refused at once. It then
 * stores its {@link RouteAuthor}, against whom each letter is checked by its origin and its target.
 * If the author cannot be stored, any denial refuses the route.
 *
 * <p>Methods return the reason for a refusal, or null. Not thread-safe.
 */
public final class DeadLetterRights {

    /** The feature level from which the serials of authors and the marks of streams are stored. */
    static final int SERIALS_LEVEL = 23;

    private final ProtocolContext context;
    private final Security security;
    private final Principal user;
    private final String host;
    private final boolean needsGrants;
    private final @Nullable RouteAuthor author;
    private final Map<Operation, Predicate<String>> denials = new EnumMap<>(Operation.class);
    private long denialsVersion = -1;
    private @Nullable Predicate<String> queueDenials;
    private @Nullable Predicate<String> exchangeDenials;
    private long sourceDenialsVersion = -1;

    private DeadLetterRights(
            ProtocolContext context,
            Principal user,
            String host,
            boolean needsGrants,
            @Nullable RouteAuthor author) {
        this.context = context;
        this.security = context.broker().security();
        this.user = user;
        this.host = host;
        this.needsGrants = needsGrants;
        this.author = author;
    }

    /**
     * Returns the rights of a user who creates a route.
     *
     * <p>The groups of a user who is not stored expire after its last connection. A denial of such
     * a group could then not be applied, so this user is not stored as an author. A grant would be
     * lost in the same way, so grants are checked for each letter only if the user is stored.
     *
     * @param needsGrants false for an administrator, who can give itself any permission
     */
    static DeadLetterRights ofCreator(
            ProtocolContext context, Principal user, String host, boolean needsGrants) {
        var withoutAuthor = new DeadLetterRights(context, user, host, needsGrants, null);
        if (user.isBroker()) {
            return withoutAuthor;
        }
        long serial = serial(context, user);
        boolean stored = serial != UserStore.NOT_STORED;
        if (!stored && withoutAuthor.hasDenial(AccessRule::isForGroup)) {
            return withoutAuthor;
        }
        if (context.broker().featureLevel() < SERIALS_LEVEL) {
            serial = RouteAuthor.impliedSerial(needsGrants && stored);
        }
        var author =
                new RouteAuthor(user.name(), user.anonymous(), host, needsGrants && stored, serial);
        return new DeadLetterRights(context, user, host, needsGrants, author);
    }

    /** A user of the default tenant can act in other virtual hosts. */
    private static long serial(ProtocolContext context, Principal user) {
        if (user.anonymous()) {
            return UserStore.NOT_STORED;
        }
        UserStore users = context.accessControl().users();
        long own = users.serial(user.tenant(), user.name());
        return own == UserStore.NOT_STORED ? users.serial(TenantId.DEFAULT, user.name()) : own;
    }

    /** Checks that the author still exists. A later user of its name does not count. */
    @Nullable String refusalOfAuthor() {
        return author == null
                        || author.serial() == UserStore.NOT_STORED
                        || author.serial() == serial(context, user)
                ? null
                : "its author, user '%s', has been deleted".formatted(user.name());
    }

    /** Returns the rights of the author of an existing route. */
    static DeadLetterRights ofAuthor(ProtocolContext context, TenantId tenant, RouteAuthor author) {
        return new DeadLetterRights(
                context, author.in(tenant), author.host(), author.needsGrants(), author);
    }

    /** Returns the author to store with a new route, or null if none can be stored. */
    public @Nullable RouteAuthor author() {
        return author;
    }

    /**
     * Checks the route in the arguments of a new queue.
     *
     * @param virtualHost null if it is not in use, and so has no policies
     */
    public @Nullable String refusalOfQueue(
            @Nullable VirtualHost virtualHost, DeclaredQueue.Request queue) {
        FieldValue exchange = queue.arguments().get("x-dead-letter-exchange");
        FieldValue key = queue.arguments().get("x-dead-letter-routing-key");
        String refusal =
                refusalOfRoute(
                        exchange == null ? null : exchange.value(),
                        key == null ? null : key.value());
        // A policy can be deleted, so its key counts only if each letter is checked for its grants.
        if (refusal != null
                && key == null
                && author != null
                && author.needsGrants()
                && virtualHost != null
                && virtualHost.deadLetterKeyOfPolicy(queue) instanceof String keyOfPolicy) {
            return refusalOfRoute(Exchange.AMQ_TOPIC, keyOfPolicy);
        }
        return refusal;
    }

    /**
     * Checks a new route.
     *
     * @param exchange the dead letter exchange, or null if it is not set
     * @param routingKey the dead letter routing key. If it is null, each message keeps its key,
     *     which can name any topic
     */
    public @Nullable String refusalOfRoute(@Nullable Object exchange, @Nullable Object routingKey) {
        if (!Exchange.AMQ_TOPIC.equals(exchange)) {
            return null;
        } else if (author == null && isDeniedAny(Operation.READ, _ -> true)) {
            return refusalOfAnyOrigin();
        } else if (routingKey instanceof String key) {
            return refusalOfKeys(List.of(key), true);
        } else if (author == null && isDeniedAny(Operation.WRITE, _ -> true)) {
            return "user '%s' is denied to write a topic, which dead letters to exchange '%s' could reach"
                    .formatted(user.name(), exchange);
        }
        return needsGrants ? missingRightToAllTopics() : null;
    }

    /**
     * Checks a new binding that adds messages of {@code amq.topic} to queues, directly or through
     * other exchanges. A binding has no author, so the user must be the author of each queue's
     * route, or be denied nothing that the binding can select.
     */
    public @Nullable String refusalOfBinding(VirtualHost virtualHost, Binding binding) {
        if (!maySelectDenied(virtualHost.table(), binding)) {
            return null;
        }
        Set<String> queues =
                binding.toQueue()
                        ? Set.of(binding.destination())
                        : virtualHost.table().queuesBehind(binding.destination());
        return queues.stream().anyMatch(it -> hasRouteOfOtherUser(virtualHost.queue(it)))
                ? refusalOfAnyOrigin()
                : null;
    }

    /** A key without wildcards selects one address, which {@link TopicDenials#cover} tests. */
    private boolean maySelectDenied(RoutingTable table, Binding binding) {
        if (!binding.source().equals(Exchange.AMQ_TOPIC)) {
            return table.reaches(Exchange.AMQ_TOPIC, binding.source())
                    && isDeniedAny(Operation.READ, _ -> true);
        }
        List<String> words = Words.of(binding.routingKey());
        return (words.contains("*") || words.contains("#"))
                && isDeniedAny(Operation.READ, rule -> mayApplyBelow(words.getFirst(), rule));
    }

    private boolean hasRouteOfOtherUser(@Nullable DeclaredQueue queue) {
        if (queue == null) {
            return false;
        }
        DeadLetterTarget target = queue.settings().deadLetters();
        return target != null
                && target.exchange().equals(Exchange.AMQ_TOPIC)
                && (author == null || !author.equals(queue.author()));
    }

    /** Checks the queue in which a letter has died, and the exchanges that it came from. */
    @Nullable String refusalOfSource(String queue, DeadLetter letter) {
        long version = security.version();
        if (version != sourceDenialsVersion) {
            sourceDenialsVersion = version;
            queueDenials =
                    security.denials(user, host, Operation.READ, ResourceType.QUEUE, _ -> true);
            exchangeDenials =
                    security.denials(user, host, Operation.READ, ResourceType.EXCHANGE, _ -> true);
        }
        if (queueDenials != null && queueDenials.test(queue)) {
            return "user '%s' is denied to read this queue".formatted(user.name());
        }
        return exchangeDenials == null
                ? null
                : letter.exchanges().stream()
                        .filter(exchangeDenials)
                        .map(
                                it ->
                                        "user '%s' is denied to read exchange '%s'"
                                                .formatted(user.name(), it))
                        .findFirst()
                        .orElse(null);
    }

    /** Checks the addresses in {@code amq.topic} from which a letter that enters a topic came. */
    @Nullable String refusalOfOrigins(Collection<String> origins) {
        for (String origin : origins) {
            if (isDenied(Operation.READ, origin)
                    || TopicDenials.mayDenyWholeKey(security, user, host, origin)) {
                return "user '%s' is denied to read %s".formatted(user.name(), origin);
            }
        }
        return null;
    }

    /**
     * Checks the keys by which {@code amq.topic} routes a letter. A denial applies to all of them.
     *
     * @param entersTopic whether the letter is stored in the topic that the first key names
     */
    @Nullable String refusalOfKeys(List<String> keys, boolean entersTopic) {
        List<String> addresses = keys.stream().map(it -> Addresses.shared(Words.of(it))).toList();
        for (String address : addresses) {
            if (isDenied(Operation.WRITE, address)) {
                return "user '%s' is denied to write %s, the topic of the dead letters"
                        .formatted(user.name(), address);
            }
        }
        if (!entersTopic) {
            return null;
        }
        String address = addresses.getFirst();
        return isDestinationDenied(address)
                ? "user '%s' is denied to write the queue or exchange that reads %s, the topic of the dead letters"
                        .formatted(user.name(), address)
                : missingRightTo(address);
    }

    /** Returns true if an address stores the messages of a denied queue or exchange. */
    private boolean isDestinationDenied(String address) {
        Origin owner = Addresses.owner(address, _ -> false);
        if (owner == null) {
            owner = Addresses.owner(address, _ -> true); // a built-in exchange, such as amq.direct
        }
        if (owner == null) {
            return false;
        }
        return owner.exchange().equals(Exchange.DEFAULT)
                ? isWriteDenied(ResourceType.EXCHANGE, Addresses.DEFAULT_TOPIC)
                        || isWriteDenied(ResourceType.QUEUE, owner.routingKey())
                : isWriteDenied(ResourceType.EXCHANGE, owner.exchange());
    }

    private boolean isWriteDenied(ResourceType type, String name) {
        Predicate<String> denied = security.denials(user, host, Operation.WRITE, type, _ -> true);
        return denied != null && denied.test(name);
    }

    /** Returns true if a denial can refuse one of the user's dead letters. */
    boolean hasDenial(Predicate<AccessRule> counted) {
        return isDeniedAny(Operation.READ, counted)
                || isDeniedAny(Operation.WRITE, counted)
                || isDeniedAny(Operation.CREATE, counted);
    }

    private String refusalOfAnyOrigin() {
        return "user '%s' is denied to read a topic, whose messages could be dead-lettered to exchange '%s' under another key"
                .formatted(user.name(), Exchange.AMQ_TOPIC);
    }

    private @Nullable String missingRightTo(String address) {
        if (!isGranted(Operation.WRITE, address)) {
            return "user '%s' may not write to %s, the topic of the dead letters"
                    .formatted(user.name(), address);
        }
        String topic = Addresses.topicOfShared(address);
        return context.broker().topics().find(user.tenant(), topic) != null
                        || (isGranted(Operation.CREATE, topic)
                                && !isDenied(Operation.CREATE, topic))
                ? null
                : "user '%s' may not create topic '%s' for the dead letters"
                        .formatted(user.name(), topic);
    }

    private @Nullable String missingRightToAllTopics() {
        boolean writes = isGrantedOnAllTopics(Operation.WRITE);
        boolean creates =
                isGrantedOnAllTopics(Operation.CREATE)
                        && (author != null || !isDeniedAny(Operation.CREATE, _ -> true));
        return writes && creates
                ? null
                : "user '%s' may not %s all topics, so dead letters to exchange '%s' need a dead letter routing key"
                        .formatted(user.name(), writes ? "create" : "write to", Exchange.AMQ_TOPIC);
    }

    /** Ignores topic permissions. The second test compiles the rules, and is rarely needed. */
    private boolean isGranted(Operation operation, String name) {
        return !needsGrants
                || security.allowed(user, host, operation, ResourceType.TOPIC, name)
                || security.granted(user, host, operation, ResourceType.TOPIC, name, _ -> true);
    }

    private boolean isGrantedOnAllTopics(Operation operation) {
        return security.granted(
                user, host, operation, ResourceType.TOPIC, "#", TopicDenials::coversAllTopics);
    }

    private boolean isDenied(Operation operation, String name) {
        long version = security.version();
        if (version != denialsVersion) {
            denialsVersion = version;
            denials.clear();
        }
        return denials.computeIfAbsent(operation, this::compileDenials).test(name);
    }

    private Predicate<String> compileDenials(Operation operation) {
        return Objects.requireNonNullElse(
                TopicDenials.compile(security, user, host, operation, _ -> true), _ -> false);
    }

    private boolean isDeniedAny(Operation operation, Predicate<AccessRule> counted) {
        return TopicDenials.compile(
                        security,
                        user,
                        host,
                        operation,
                        counted.and(DeadLetterRights::mayReachAQueue))
                != null;
    }

    /** Returns false for a denial of addresses with a {@code $}, which no binding key selects. */
    private static boolean mayReachAQueue(AccessRule rule) {
        String pattern = rule.pattern();
        return rule.patternType() == PatternType.REGEX
                ? !pattern.isEmpty() && (!pattern.startsWith("^\\$") || pattern.contains("|"))
                : !pattern.startsWith("$");
    }

    /** Returns false if a denial cannot apply to the keys that begin with a word. */
    private static boolean mayApplyBelow(String word, AccessRule rule) {
        String topic = Addresses.topicOfShared(Addresses.shared(List.of(word)));
        // These topics hold the addresses or the copies of others. A wildcard also maps to "mqtt".
        if (topic.equals("mqtt") || topic.startsWith("amq.") || topic.startsWith("rocketmq.")) {
            return true;
        }
        String level = rule.pattern().split("/", 2)[0];
        return rule.refersToUserName()
                || switch (rule.patternType()) {
                    case LITERAL -> level.equals(topic) || level.equals("*");
                    case PREFIX -> topic.startsWith(level);
                    case FILTER -> level.equals(topic) || level.equals("+") || level.equals("#");
                    case REGEX -> true;
                };
    }
}
