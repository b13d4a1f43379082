// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.tests.tenants.Account;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Draws the users, groups and rules of a scenario. The names are those of {@link Topology}. So that
 * a few seeds cover both extremes, each scenario has a mere subscriber, and an operator who can
 * create connectors and is usually denied to write a part of a topic.
 */
final class ScenarioGenerator {
    private static final int RESIDENTS = 3;
    private static final int VISITORS = 2;
    private static final List<String> GROUPS = List.of("staff", "guests");

    /** The rights with which every user connects, has queues of its own, and awaits messages. */
    private static final List<String> COMMON =
            List.of(
                    "allow describe cluster literal vhost",
                    "allow describe_configs cluster literal management",
                    "allow all topic literal sync",
                    "allow all queue prefix own-",
                    "allow all queue prefix jms.",
                    "allow read exchange literal amq.topic");

    private static final List<String> OPERATOR =
            List.of(
                    "allow all topic literal *",
                    "allow all queue literal *",
                    "allow all exchange literal *",
                    "allow all group literal *");
    private static final List<String> READER =
            List.of("allow read topic literal *", "allow read group literal *");
    private static final List<String> PUBLISHER =
            List.of("allow write topic literal out", "allow write exchange literal amq.topic");
    private static final List<String> SUBSCRIBER = List.of();

    /** The rights from which a user starts, besides the common ones. */
    private static final List<List<String>> PROFILES =
            List.of(OPERATOR, OPERATOR, READER, PUBLISHER, SUBSCRIBER);

    private static final List<String> PARTIAL_WRITE_DENIALS =
            List.of(
                    "deny write topic filter factory/+/set",
                    "deny write topic regex ^factory/.*/set$",
                    "deny write topic literal factory/press/set");

    private static final List<String> GRANTS =
            List.of(
                    "allow all topic literal factory",
                    "allow read topic filter factory/+/temp",
                    "allow write topic filter factory/#",
                    "allow read topic filter +/today",
                    "allow all topic prefix pay",
                    "allow all topic regex ^news",
                    "allow all topic literal shop.orders",
                    "allow all topic filter desk/{user}/#",
                    "allow all topic filter /home/#",
                    "allow write topic literal out",
                    "allow read topic literal amq.exchange.orders",
                    "allow read topic prefix amq.",
                    "allow read topic prefix rocketmq.",
                    "allow read queue literal jobs",
                    "allow read queue literal salaries",
                    "allow read queue literal *",
                    "allow read queue regex ^(log|parked|audit|plant)$",
                    "allow all exchange literal orders",
                    "allow read exchange prefix h",
                    "allow write exchange literal amq.topic",
                    "allow write exchange literal *",
                    "allow read group literal *");

    private static final List<String> DENIALS =
            List.of(
                    "deny read topic literal factory/secret",
                    "deny all topic filter +/secret",
                    "deny read topic literal factory/a.b",
                    "deny write topic filter factory/+/set",
                    "deny write topic regex ^factory/.*/set$",
                    "deny read topic regex secret",
                    "deny read topic literal payroll",
                    "deny all topic prefix pay",
                    "deny all topic filter news/#",
                    "deny all topic literal shop.orders",
                    "deny all topic filter /home/#",
                    "deny read topic literal mqtt",
                    "deny read topic literal amq.exchange.orders",
                    "deny read topic filter $SYS/#",
                    "deny all queue literal salaries",
                    "deny read queue literal log",
                    "deny all exchange literal orders",
                    "deny read exchange prefix h",
                    "deny write exchange literal amq.default",
                    "deny read group literal team");

    private final long seed;
    private final String tenant;
    private final Random random;
    private final List<Rule> rules = new ArrayList<>();

    private ScenarioGenerator(long seed, Random random) {
        this.seed = seed;
        this.tenant = "t" + seed;
        this.random = random;
    }

    static Scenario generate(long seed, Random random) {
        return new ScenarioGenerator(seed, random).generate();
    }

    private Scenario generate() {
        COMMON.forEach(it -> rules.add(Rule.of("User:*", it)));
        draw("User:*", GRANTS, random.nextInt(2));
        if (random.nextInt(5) == 0) {
            // The manual's example. Other denials for everyone would hinder the tenant's owner.
            rules.add(Rule.of("User:*", DENIALS.getFirst()));
        }
        for (String group : GROUPS) {
            draw("Group:" + group, GRANTS, 2);
            draw("Group:" + group, DENIALS, 1);
        }
        List<User> users = new ArrayList<>();
        for (int i = 0; i < RESIDENTS; i++) {
            List<String> groups = GROUPS.stream().filter(_ -> random.nextInt(3) == 0).toList();
            var user = new User("r" + i, new Account("r" + i + "@" + tenant, tenant), groups);
            users.add(withRules(user, i == 0 ? SUBSCRIBER : anyProfile()));
        }
        for (int i = 0; i < VISITORS; i++) {
            var user = new User("v" + i, new Account("v" + i + "-" + tenant, "default"), List.of());
            users.add(withRules(user, i == 0 ? OPERATOR : anyProfile()));
        }
        draw(
                "User:" + users.get(RESIDENTS).name(),
                PARTIAL_WRITE_DENIALS,
                random.nextInt(4) == 0 ? 0 : 1);
        return new Scenario(seed, tenant, seed % 2 == 1, users, rules.stream().distinct().toList());
    }

    private List<String> anyProfile() {
        return PROFILES.get(random.nextInt(PROFILES.size()));
    }

    private User withRules(User user, List<String> profile) {
        String principal = "User:" + user.name();
        profile.forEach(it -> rules.add(Rule.of(principal, it)));
        draw(principal, GRANTS, random.nextInt(5));
        draw(principal, DENIALS, random.nextInt(4));
        return user;
    }

    private void draw(String principal, List<String> texts, int count) {
        for (int i = 0; i < count; i++) {
            rules.add(Rule.of(principal, texts.get(random.nextInt(texts.size()))));
        }
    }
}
