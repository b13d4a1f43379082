// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.ClientResources;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.RulePut;
import io.mortise.kernel.metadata.MetadataRecord.RuleRemoved;
import io.mortise.kernel.metadata.PersistentMap;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security.Client;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules of one metadata image, compiled for fast checks. Immutable. See {@link RuleMatcher} for
 * the few checks that allocate. So do those of AMQP's topics for a user who is denied something.
 */
final class RuleBook {
    private static final int TYPES = ResourceType.values().length;
    private static final int READ = Operations.bit(Operation.READ);
    private static final int WRITE = Operations.bit(Operation.WRITE);

    /**
     * The rules of one user or group. Both arrays are indexed by the ordinal of the resource type.
     */
    private record Page(
            RuleMatcher[] deny,
            RuleMatcher[] allow,
            CopyRules copies,
            DeniedParts parts,
            List<AccessRule> rules) {
        static final Page EMPTY = of(List.of());

        static Page of(List<AccessRule> rules) {
            return new Page(
                    byType(rules, Effect.DENY),
                    byType(rules, Effect.ALLOW),
                    CopyRules.of(rules.stream().filter(RuleBook::isAboutReading).toList()),
                    DeniedParts.of(rules),
                    rules);
        }

        RuleMatcher matcher(Effect effect, ResourceType type) {
            return (effect == Effect.DENY ? deny : allow)[type.ordinal()];
        }
    }

    /** The user or group to which a page belongs. */
    private record Holder(TenantId tenant, boolean isGroup, String name) {
        static Stream<Holder> of(AccessRule rule) {
            return RulePrincipals.names(rule).stream()
                    .map(name -> new Holder(rule.tenant(), rule.isForGroup(), name));
        }
    }

    /** The rules of one tenant, by the name of the user or group. */
    private record Pages(PersistentMap<String, Page> users, PersistentMap<String, Page> groups) {
        static final Pages NONE = new Pages(PersistentMap.empty(), PersistentMap.empty());

        Page ofUser(String name) {
            return Objects.requireNonNullElse(users.find(name), Page.EMPTY);
        }

        Page ofGroup(String name) {
            return Objects.requireNonNullElse(groups.find(name), Page.EMPTY);
        }

        Page of(Holder holder) {
            return holder.isGroup ? ofGroup(holder.name) : ofUser(holder.name);
        }

        /** Returns null if the tenant has no rules left. */
        @Nullable Pages with(Holder holder, List<AccessRule> rules) {
            PersistentMap<String, Page> before = holder.isGroup ? groups : users;
            PersistentMap<String, Page> after =
                    rules.isEmpty()
                            ? before.without(holder.name)
                            : before.with(holder.name, Page.of(rules));
            var next = holder.isGroup ? new Pages(users, after) : new Pages(after, groups);
            return next.users.isEmpty() && next.groups.isEmpty() ? null : next;
        }

        boolean matches(
                Effect effect,
                Principal user,
                List<String> memberOf,
                String host,
                @Nullable Client client,
                int operation,
                ResourceType type,
                String name) {
            RuleMatcher own = ofUser(user.name()).matcher(effect, type);
            RuleMatcher everyone = ofUser(RulePrincipals.EVERYONE).matcher(effect, type);
            boolean found =
                    own.matches(operation, user, host, client, name)
                            || everyone.matches(operation, user, host, client, name);
            for (int i = 0; !found && i < memberOf.size(); i++) {
                RuleMatcher group = ofGroup(memberOf.get(i)).matcher(effect, type);
                found = group.matches(operation, user, host, client, name);
            }
            return found;
        }

        /** Returns true if the {@link TopicOwner} of a topic or an address is denied. */
        boolean deniesOwner(
                Principal user,
                List<String> memberOf,
                String host,
                @Nullable Client client,
                int operation,
                String name) {
            ResourceType type = TopicOwner.typeOf(name);
            if (!name.startsWith(CopyRules.AMQP)
                    || !deniesAny(user, memberOf, host, operation, type)) {
                return false;
            }
            String owner = TopicOwner.of(name).name();
            return owner == null
                    || matches(Effect.DENY, user, memberOf, host, client, operation, type, owner);
        }

        /**
         * Returns true if a write to a topic or an address can reach a denied queue or exchange.
         */
        boolean deniesDestination(
                Principal user,
                List<String> memberOf,
                String host,
                @Nullable Client client,
                String name) {
            if (name.equals(CatchAllTopic.NAME)) {
                // The key of a record in this topic can be any address.
                return client == null
                        && (deniesAny(user, memberOf, host, WRITE, ResourceType.QUEUE)
                                || deniesAny(user, memberOf, host, WRITE, ResourceType.EXCHANGE));
            }
            return name.startsWith(CopyRules.AMQP)
                    && (deniesOwner(user, memberOf, host, client, WRITE, name)
                            || (TopicOwner.typeOf(name) == ResourceType.QUEUE
                                    && deniesDefaultExchange(user, memberOf, host, client)));
        }

        /** The default exchange is the one that writes to the topics of queues and streams. */
        boolean deniesDefaultExchange(
                Principal user, List<String> memberOf, String host, @Nullable Client client) {
            return matches(
                    Effect.DENY,
                    user,
                    memberOf,
                    host,
                    client,
                    WRITE,
                    ResourceType.EXCHANGE,
                    TopicOwner.DEFAULT_EXCHANGE);
        }

        /** Returns true if the operation is denied on any resource of a type. */
        boolean deniesAny(
                Principal user,
                List<String> memberOf,
                String host,
                int operation,
                ResourceType type) {
            boolean found =
                    ofUser(user.name()).matcher(Effect.DENY, type).concerns(operation, host)
                            || ofUser(RulePrincipals.EVERYONE)
                                    .matcher(Effect.DENY, type)
                                    .concerns(operation, host);
            for (int i = 0; !found && i < memberOf.size(); i++) {
                found =
                        ofGroup(memberOf.get(i))
                                .matcher(Effect.DENY, type)
                                .concerns(operation, host);
            }
            return found;
        }

        boolean deniesPartOf(
                Principal user, List<String> memberOf, String host, int operation, String topic) {
            boolean found =
                    ofUser(user.name()).parts.reachInto(topic, operation, user, host)
                            || ofUser(RulePrincipals.EVERYONE)
                                    .parts
                                    .reachInto(topic, operation, user, host);
            for (int i = 0; !found && i < memberOf.size(); i++) {
                found = ofGroup(memberOf.get(i)).parts.reachInto(topic, operation, user, host);
            }
            return found;
        }

        /** Like {@link #matches}, for reading a topic that holds copies. */
        boolean matchesCopies(
                Function<CopyRules, RuleMatcher> kind,
                Principal user,
                List<String> memberOf,
                String host,
                @Nullable Client client,
                String name) {
            RuleMatcher own = kind.apply(ofUser(user.name()).copies);
            RuleMatcher everyone = kind.apply(ofUser(RulePrincipals.EVERYONE).copies);
            boolean found =
                    own.matches(READ, user, host, client, name)
                            || everyone.matches(READ, user, host, client, name);
            for (int i = 0; !found && i < memberOf.size(); i++) {
                found =
                        kind.apply(ofGroup(memberOf.get(i)).copies)
                                .matches(READ, user, host, client, name);
            }
            return found;
        }
    }

    private final CopyFreeTopics copyFree;
    private final BooleanSupplier hasExternalLogins;
    private final boolean empty;
    private final PersistentMap<String, AccessRule> byId;
    private final int rulesWithClientIds;
    private final Map<TenantId, Pages> pages;

    /** Creates a book that allows nothing until it is {@linkplain #updatedTo updated}. */
    RuleBook(CopyFreeTopics copyFree, BooleanSupplier hasExternalLogins) {
        this.copyFree = copyFree;
        this.hasExternalLogins = hasExternalLogins;
        this.empty = false;
        this.byId = PersistentMap.empty();
        this.rulesWithClientIds = 0;
        this.pages = Map.of();
    }

    private RuleBook(RuleBook earlier, MetadataImage image, Set<String> changedIds) {
        this.copyFree = earlier.copyFree;
        this.hasExternalLogins = earlier.hasExternalLogins;
        this.empty = AccessInvariants.isOpen(image);
        this.byId = image.rules();
        List<AccessRule> removed = earlier.find(changedIds);
        List<AccessRule> added = find(changedIds);
        this.rulesWithClientIds =
                earlier.rulesWithClientIds - countClientIds(removed) + countClientIds(added);

        Map<Holder, List<AccessRule>> changed = new HashMap<>();
        removed.stream().flatMap(Holder::of).forEach(it -> changed.put(it, new ArrayList<>()));
        for (AccessRule rule : added) {
            Holder.of(rule)
                    .forEach(it -> changed.computeIfAbsent(it, _ -> new ArrayList<>()).add(rule));
        }
        Map<TenantId, Pages> next = new HashMap<>(earlier.pages);
        changed.forEach(
                (holder, own) -> {
                    Pages tenant = next.getOrDefault(holder.tenant, Pages.NONE);
                    Stream<AccessRule> kept =
                            tenant.of(holder).rules.stream()
                                    .filter(it -> !changedIds.contains(it.id()));
                    List<AccessRule> rules = Stream.concat(kept, own.stream()).toList();
                    next.compute(holder.tenant, (_, _) -> tenant.with(holder, rules));
                });
        this.pages = next;
    }

    /**
     * Returns the book of the next image, or this one if no decision differs. Only the pages with
     * changed rules are compiled.
     *
     * @param records the changes from {@code before} to {@code image}
     */
    RuleBook updatedTo(MetadataImage before, MetadataImage image, List<MetadataRecord> records) {
        Set<String> changedIds = new LinkedHashSet<>();
        if (!byId.equals(before.rules())) { // An earlier update has failed.
            byId.forEach((id, _) -> changedIds.add(id));
            image.rules().forEach((id, _) -> changedIds.add(id));
        }
        for (MetadataRecord record : records) {
            switch (record) {
                case RulePut it -> changedIds.add(it.id());
                case RuleRemoved it -> changedIds.add(it.id());
                default -> {} // not about rules
            }
        }
        return changedIds.isEmpty() && empty == AccessInvariants.isOpen(image)
                ? this
                : new RuleBook(this, image, changedIds);
    }

    private List<AccessRule> find(Set<String> ids) {
        return ids.stream().map(byId::find).filter(Objects::nonNull).toList();
    }

    private static int countClientIds(List<AccessRule> rules) {
        return (int)
                rules.stream()
                        .filter(it -> it.patternType() == PatternType.REGEX)
                        .filter(it -> it.pattern().contains(AccessRule.CLIENT_ID))
                        .count();
    }

    boolean hasRules(TenantId tenant) {
        return pages.containsKey(tenant);
    }

    private static RuleMatcher[] byType(List<AccessRule> rules, Effect effect) {
        RuleMatcher[] matchers = new RuleMatcher[TYPES];
        for (ResourceType type : ResourceType.values()) {
            List<AccessRule> ofType = new ArrayList<>(rules);
            ofType.removeIf(rule -> rule.effect() != effect || rule.resourceType() != type);
            matchers[type.ordinal()] =
                    ofType.isEmpty() ? RuleMatcher.NONE : new RuleMatcher(ofType);
        }
        return matchers;
    }

    /**
     * Returns the rules that allow or deny a principal to read topics, {@linkplain
     * UserPlaceholder#resolve resolved} for its name, with the denials that follow by the {@link
     * CopyRules}.
     */
    List<AccessRule> readRules(Principal principal, List<String> groups) {
        List<AccessRule> stored =
                pagesOf(principal, groups)
                        .flatMap(page -> page.rules.stream())
                        .filter(it -> it.resourceType() == ResourceType.TOPIC)
                        .filter(RuleBook::isAboutReading)
                        .map(rule -> UserPlaceholder.resolve(rule, principal))
                        .filter(Objects::nonNull)
                        .toList();
        return Stream.concat(stored.stream(), CopyRules.denials(stored.stream())).toList();
    }

    /** Implements {@link io.mortise.spi.security.Security#denials}. */
    @Nullable Predicate<String> denials(
            Principal principal,
            List<String> groups,
            String host,
            Operation operation,
            ResourceType type,
            Predicate<AccessRule> counted) {
        int bit = Operations.bit(operation);
        List<AccessRule> denials =
                pagesOf(principal, groups)
                        .filter(page -> page.matcher(Effect.DENY, type) != RuleMatcher.NONE)
                        .flatMap(page -> page.rules.stream())
                        .filter(it -> it.effect() == Effect.DENY && it.resourceType() == type)
                        .filter(it -> (Operations.denied(it.operation()) & bit) != 0)
                        .filter(counted)
                        .toList();
        if (denials.isEmpty()) {
            return null;
        }
        var matcher = new RuleMatcher(denials);
        if (operation != Operation.READ || type != ResourceType.TOPIC) {
            return name -> matcher.matches(bit, principal, host, null, name);
        }
        // A queue tests the origin of AMQP's copies, but cannot find that of RocketMQ's.
        RuleMatcher copies = CopyRules.of(denials).denied();
        boolean deniesCatchAll =
                new RuleMatcher(denials.stream().filter(CatchAllTopic::isNamedBy).toList())
                        .matches(bit, principal, host, null, CatchAllTopic.NAME);
        return name ->
                matcher.matches(bit, principal, host, null, name)
                        || (deniesCatchAll && CatchAllTopic.holds(name))
                        || (CopyRules.isOfRocketMq(name)
                                && copies.matches(bit, principal, host, null, name)
                                && withholdsCopies(principal, groups, host, null, name));
    }

    /** Returns true if a rule can deny the operation on an address that a topic can hold. */
    boolean deniesPartOf(
            Principal user, List<String> groups, String host, Operation operation, String topic) {
        Pages tenant = pages.get(user.tenant());
        return tenant != null
                && tenant.deniesPartOf(user, groups, host, Operations.bit(operation), topic);
    }

    /** Returns true if a rule denies the operation on a topic or an address. */
    boolean denies(
            Principal user, List<String> groups, String host, Operation operation, String address) {
        Pages tenant = pages.get(user.tenant());
        int bit = Operations.bit(operation);
        return tenant != null
                && tenant.matches(
                        Effect.DENY, user, groups, host, null, bit, ResourceType.TOPIC, address);
    }

    /** Returns the rules that apply to a user. */
    Stream<AccessRule> rulesOf(Principal user, List<String> groups) {
        return pagesOf(user, groups).flatMap(page -> page.rules.stream());
    }

    /** Returns the rules that name a group. */
    List<AccessRule> rulesOfGroup(TenantId tenant, String group) {
        Pages found = pages.get(tenant);
        return found == null ? List.of() : found.ofGroup(group).rules;
    }

    /** Returns the tenants that have rules. */
    Set<TenantId> tenants() {
        return pages.keySet();
    }

    /** Implements {@link io.mortise.spi.security.Security#granted}. */
    boolean granted(
            Principal principal,
            List<String> groups,
            String host,
            Operation operation,
            ResourceType type,
            String name,
            Predicate<AccessRule> counted) {
        List<AccessRule> grants =
                pagesOf(principal, groups)
                        .flatMap(page -> page.rules.stream())
                        .filter(it -> it.effect() == Effect.ALLOW && it.resourceType() == type)
                        .filter(counted)
                        .toList();
        return isOpen()
                || new RuleMatcher(grants)
                        .matches(Operations.bit(operation), principal, host, null, name);
    }

    private Stream<Page> pagesOf(Principal principal, List<String> groups) {
        Pages tenant = pages.get(principal.tenant());
        return tenant == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(principal.name(), RulePrincipals.EVERYONE).map(tenant::ofUser),
                        groups.stream().map(tenant::ofGroup));
    }

    private static boolean isAboutReading(AccessRule rule) {
        int operations =
                rule.effect() == Effect.ALLOW
                        ? Operations.allowed(rule.operation())
                        : Operations.denied(rule.operation());
        return (operations & Operations.bit(Operation.READ)) != 0;
    }

    /** Returns true if there is no user, rule or external login. */
    boolean isOpen() {
        return empty && !hasExternalLogins.getAsBoolean();
    }

    /** Returns true if a rule of the user's tenant has the user's name as its principal. */
    boolean names(Principal user) {
        Pages tenant = pages.get(user.tenant());
        return tenant != null && tenant.users.find(user.name()) != null;
    }

    /** Returns the rules that allow a user something because of its name. */
    List<AccessRule> grantsByName(Principal user) {
        String principal = AccessRule.USER + user.name();
        return pagesOf(user, List.of())
                .flatMap(page -> page.rules.stream())
                .filter(it -> it.effect() == Effect.ALLOW)
                .filter(it -> it.principal().equals(principal) || it.refersToUserName())
                .toList();
    }

    /** Returns true if any rule refers to the client id. */
    boolean usesClientIds() {
        return rulesWithClientIds > 0;
    }

    /**
     * Returns true if the rules allow the operation.
     *
     * @param client null if there is no client id
     */
    boolean allowed(
            Principal principal,
            List<String> groups,
            String host,
            @Nullable Client client,
            Operation operation,
            ResourceType type,
            String name) {
        if (isOpen()) {
            return true;
        }
        Pages tenant = pages.get(principal.tenant());
        if (tenant == null) {
            return false;
        }
        if (operation == Operation.READ
                && type == ResourceType.TOPIC
                && CopyRules.holdsCopies(name)
                && withholdsCopies(principal, groups, host, client, name)) {
            return false;
        }
        if (type == ResourceType.CLUSTER
                && ClientResources.isAdministrative(operation, name)
                && !mayAdminister(principal, groups, host, operation, name)) {
            return false;
        }
        if (operation == Operation.WRITE
                && type == ResourceType.TOPIC
                && tenant.deniesDestination(principal, groups, host, client, name)) {
            return false;
        }
        int bit = Operations.bit(operation);
        return !tenant.matches(Effect.DENY, principal, groups, host, client, bit, type, name)
                && tenant.matches(Effect.ALLOW, principal, groups, host, client, bit, type, name);
    }

    /**
     * Ordinary clients have a wildcard rule for the cluster. It covers an administrative resource
     * only for a user who also has the operation on all users, as the roles do.
     */
    private boolean mayAdminister(
            Principal user, List<String> groups, String host, Operation operation, String name) {
        return allowed(user, groups, host, null, operation, ResourceType.USER, "*")
                || granted(
                        user,
                        groups,
                        host,
                        operation,
                        ResourceType.CLUSTER,
                        name,
                        it -> it.patternType() == PatternType.LITERAL && it.pattern().equals(name));
    }

    /** Returns true if the {@link CopyRules} deny reading a topic or an address. */
    boolean withholdsCopies(
            Principal user,
            List<String> groups,
            String host,
            @Nullable Client client,
            String name) {
        Pages tenant = pages.get(user.tenant());
        if (tenant == null) {
            return false;
        }
        boolean denied =
                (tenant.matchesCopies(CopyRules::denied, user, groups, host, client, name)
                                && !copyFree.contains(user.tenant(), name))
                        || tenant.deniesOwner(user, groups, host, client, READ, name);
        return denied
                && !tenant.matchesCopies(CopyRules::exceptions, user, groups, host, client, name);
    }

    /** Returns true if a user must not read the copies that a topic has or could receive. */
    boolean deniesCopiesIn(Principal user, List<String> groups, String host, String topic) {
        Pages tenant = pages.get(user.tenant());
        return tenant != null
                && tenant.matchesCopies(CopyRules::denied, user, groups, host, null, topic)
                && !tenant.matchesCopies(CopyRules::exceptions, user, groups, host, null, topic);
    }

    /** Returns true if a denied queue or exchange may own a topic whose name has the prefix. */
    boolean mayDenyOwnerOfTopics(Principal user, List<String> groups, String host, String prefix) {
        Pages tenant = pages.get(user.tenant());
        String name = prefix.startsWith(CopyRules.AMQP) ? prefix + "*" : CopyRules.AMQP;
        return tenant != null
                && Stream.of(ResourceType.QUEUE, ResourceType.EXCHANGE)
                        .filter(type -> TopicOwner.mayOwnTopicWith(type, prefix))
                        .anyMatch(type -> tenant.deniesAny(user, groups, host, READ, type))
                && !tenant.matchesCopies(CopyRules::exceptions, user, groups, host, null, name);
    }

    /** Returns true if a write to a topic or an address can reach a denied queue or exchange. */
    boolean deniesDestination(Principal user, List<String> groups, String host, String name) {
        Pages tenant = pages.get(user.tenant());
        return tenant != null && tenant.deniesDestination(user, groups, host, null, name);
    }

    /** Like {@link #deniesDestination}, for any topic whose name has the prefix. */
    boolean mayDenyDestinationOfTopics(
            Principal user, List<String> groups, String host, String prefix) {
        Pages tenant = pages.get(user.tenant());
        if (tenant == null) {
            return false;
        } else if (CatchAllTopic.NAME.startsWith(prefix)) {
            return tenant.deniesDestination(user, groups, host, null, CatchAllTopic.NAME);
        }
        return (TopicOwner.mayOwnTopicWith(ResourceType.QUEUE, prefix)
                        && (tenant.deniesAny(user, groups, host, WRITE, ResourceType.QUEUE)
                                || tenant.deniesDefaultExchange(user, groups, host, null)))
                || (TopicOwner.mayOwnTopicWith(ResourceType.EXCHANGE, prefix)
                        && tenant.deniesAny(user, groups, host, WRITE, ResourceType.EXCHANGE));
    }
}
