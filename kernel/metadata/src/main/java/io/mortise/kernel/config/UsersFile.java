// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The users and rules of conf/users.yaml, with the references to secrets resolved.
 *
 * @param rules the rules, whose ids are derived from their content so that a repeated import
 *     recognizes them
 * @param variables the environment variables from which secrets were read
 * @param files the absolute paths of the files from which secrets were read
 * @param complete true if the file is known not to be cut off, because it has YAML's end marker
 *     {@code ...}, or because a program has built it
 */
public record UsersFile(
        List<NewUser> users,
        List<AccessRule> rules,
        Set<String> variables,
        Set<Path> files,
        boolean complete) {
    public UsersFile {
        users = List.copyOf(users);
        rules = List.copyOf(rules);
        variables = Set.copyOf(variables);
        files = Set.copyOf(files);
    }

    /** Creates a complete file. */
    public UsersFile(
            List<NewUser> users, List<AccessRule> rules, Set<String> variables, Set<Path> files) {
        this(users, rules, variables, files, true);
    }

    /** Creates a complete file without references. */
    public UsersFile(List<NewUser> users, List<AccessRule> rules) {
        this(users, rules, Set.of(), Set.of());
    }

    /**
     * A user defined in the file.
     *
     * @param password the password, or null if the user has a credential or only a signing secret
     * @param credential a credential as encoded by an authenticator, or null
     * @param signingSecret the secret for protocols that sign requests, or null; it may be the
     *     user's only secret
     * @param groups the groups of which the user is a member
     */
    public record NewUser(
            TenantId tenant,
            String name,
            @Nullable String password,
            @Nullable String credential,
            @Nullable String signingSecret,
            Set<String> groups) {
        /** Creates a user without groups. */
        public NewUser(
                TenantId tenant,
                String name,
                @Nullable String password,
                @Nullable String credential,
                @Nullable String signingSecret) {
            this(tenant, name, password, credential, signingSecret, Set.of());
        }

        @Override
        public String toString() {
            return "NewUser[" + tenant + ", " + name + "]";
        }
    }

    /**
     * Returns a SHA-256 of the users, their secrets and groups, and the rules, in which their order
     * plays no part.
     */
    public String digest() {
        Set<String> lines = new TreeSet<>();
        users.forEach(
                it ->
                        lines.add(
                                String.join(
                                        "\0",
                                        it.tenant().name(),
                                        it.name(),
                                        it.password(),
                                        it.credential(),
                                        it.signingSecret())));
        for (NewUser user : users) {
            for (String group : user.groups()) {
                lines.add(String.join("\0", user.tenant().name(), user.name(), group));
            }
        }
        rules.forEach(it -> lines.add(it.id()));
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(String.join("\n", lines).getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }

    /**
     * Parses and validates a file.
     *
     * @param file its path, for messages and for references to files beside it
     */
    public static UsersFile read(String file, String text) throws ConfigException {
        return read(Path.of(file), text, System.getenv());
    }

    static UsersFile read(Path file, String text, Map<String, String> environment)
            throws ConfigException {
        return read(file, text, new SecretValues(file, environment));
    }

    static UsersFile read(Path file, String text, SecretValues secrets) throws ConfigException {
        Section root = new Section(file.toString(), "", Yaml.parse(file.toString(), text));
        List<NewUser> users = new ArrayList<>();
        List<AccessRule> rules = new ArrayList<>();
        Map<Principal, String> places = new HashMap<>();
        for (Section section : root.sections("users")) {
            NewUser user = user(section, secrets);
            String earlier =
                    places.put(
                            new Principal(user.tenant(), user.name(), false),
                            section.where("name"));
            if (earlier != null) {
                throw section.fault(
                        "name", "user '" + user.name() + "' is already defined in " + earlier);
            }
            users.add(user);
            rules.addAll(role(section, user));
        }
        for (Section section : root.sections("rules")) {
            rules.addAll(rules(section));
        }
        root.done();
        boolean complete = text.lines().anyMatch(it -> it.stripTrailing().equals("..."));
        return new UsersFile(users, rules, secrets.readVariables(), secrets.readFiles(), complete);
    }

    private static NewUser user(Section section, SecretValues secrets) throws ConfigException {
        section.only("tenant", "name", "password", "credential", "signingSecret", "role", "groups");
        TenantId tenant = tenant(section);
        String name = section.required("name");
        String password = secrets.read(section, "password");
        String credential = secrets.read(section, "credential");
        String signingSecret = secrets.read(section, "signingSecret");
        boolean signsOnly = signingSecret != null && password == null && credential == null;
        if ((password == null) == (credential == null) && !signsOnly) {
            throw section.fault(
                    "name", "user '" + name + "' needs a password or a credential, and not both");
        }
        if (signingSecret != null && signingSecret.equals(password)) {
            throw section.fault(
                    "signingSecret",
                    "must differ from the password, because it is stored unhashed");
        }
        try {
            StoredCredential.NONE.withSigningSecret(signingSecret);
        } catch (IllegalArgumentException e) {
            throw section.fault("signingSecret", e.getMessage());
        }
        return new NewUser(tenant, name, password, credential, signingSecret, groups(section));
    }

    static Set<String> groups(Section section) throws ConfigException {
        try {
            return GroupNames.copyOf(section.list("groups", List.of()));
        } catch (IllegalArgumentException e) {
            throw section.fault("groups", e.getMessage());
        }
    }

    private static List<AccessRule> role(Section section, NewUser user) throws ConfigException {
        if (section.optional("role") == null) {
            return List.of();
        }
        try {
            return section.choice("role", Role.class, Role.READER)
                    .rules(user.tenant(), user.name());
        } catch (IllegalArgumentException e) {
            throw section.fault("role", e.getMessage());
        }
    }

    private static List<AccessRule> rules(Section section) throws ConfigException {
        section.only(
                "tenant",
                "effect",
                "principal",
                "host",
                "resource",
                "patternType",
                "pattern",
                "operation");
        if (!ClientResources.isAll(section.optional("resource"))) {
            return List.of(
                    rule(
                            section,
                            section.choice("resource", ResourceType.class, ResourceType.TOPIC)));
        }
        List<AccessRule> rules = new ArrayList<>();
        AccessRule.Effect effect =
                section.choice("effect", AccessRule.Effect.class, AccessRule.Effect.ALLOW);
        for (ResourceType type : ClientResources.typesFor(effect, section.required("pattern"))) {
            rules.add(rule(section, type));
        }
        return rules;
    }

    private static AccessRule rule(Section section, ResourceType type) throws ConfigException {
        TenantId tenant = tenant(section);
        AccessRule.Effect effect =
                section.choice("effect", AccessRule.Effect.class, AccessRule.Effect.ALLOW);
        String principal = section.required("principal");
        String host = section.text("host", "*");
        String pattern = section.required("pattern");
        AccessRule.PatternType patternType =
                section.choice(
                        "patternType",
                        AccessRule.PatternType.class,
                        AccessRule.PatternType.of(type, pattern));
        Operation operation = section.choice("operation", Operation.class, Operation.ALL);
        AccessRule rule;
        try {
            rule =
                    AccessRule.of(
                            tenant, effect, principal, host, type, patternType, pattern, operation);
        } catch (IllegalArgumentException e) {
            throw section.fault("pattern", e.getMessage());
        }
        String fault = RuleValidator.findFault(rule, section.has("patternType"));
        if (fault != null) {
            throw section.fault(fault.startsWith("host") ? "host" : "pattern", fault);
        }
        return rule;
    }

    static TenantId tenant(Section section) throws ConfigException {
        String name = section.text("tenant", TenantId.DEFAULT.name());
        try {
            return new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw section.fault("tenant", e.getMessage());
        }
    }
}
